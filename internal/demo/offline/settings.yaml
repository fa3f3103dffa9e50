identity:
  ports: [9092]
  image: sluice:demo
  # The sidecar has no version, which would reach its end of life one day.
  assumeProxy: true
images:
  wait: sluice:demo
actions:
  rules: {identity/anonymous-super-user: deny}
