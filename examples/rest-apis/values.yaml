# Chart values, in addition to ../identity/values.yaml.
rbacSync:
  enabled: true
  # The controller keeps these in line with the Roles, and can change no other policy.
  restPolicies:
    - {namespace: kafka, name: connect-rest-api}
    - {namespace: kafka, name: registry-rest-api}
