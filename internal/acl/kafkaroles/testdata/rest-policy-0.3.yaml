# Printed by Sluice 0.3, for the Roles in TestAnUpgradeLeavesAPolicyOf03AsItIs.
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  name: schemas-rest-api
  namespace: kafka
  labels:
    app.kubernetes.io/managed-by: sluice
  annotations:
    istio.io/dry-run: 'true'
    kafka.sluice.dev/rest-api: '{"resources":"subjects","ports":[8081],"trustDomain":"cluster.local","unrestricted":["kafka/schemas"]}'
spec:
  selector:
    matchLabels:
      app: schemas
  action: DENY
  rules:
  - from:
    - source:
        notPrincipals:
        - cluster.local/ns/kafka/sa/schemas
        - cluster.local/ns/ops/sa/admin
        - cluster.local/ns/shop/sa/a
        - cluster.local/ns/shop/sa/b
    to:
    - operation:
        ports: ['8081']
  - from:
    - source:
        notPrincipals:
        - cluster.local/ns/kafka/sa/schemas
    to:
    - operation:
        ports: ['8081']
        notMethods: [DELETE, GET, POST, PUT]
    - operation:
        ports: ['8081']
        methods: [DELETE]
        notPaths: ['/subjects/{*}', '/subjects/{*}/versions/{*}', /config, '/config/{*}']
    - operation:
        ports: ['8081']
        methods: [GET]
        notPaths: ['/subjects/{*}/versions', '/subjects/{*}/versions/{*}', '/subjects/{*}/versions/{*}/schema',
          '/subjects/{*}/versions/{*}/referencedby', '/subjects/{*}/metadata', '/config/{*}',
          /, /config, /schemas/types, '/schemas/ids/{*}', '/schemas/ids/{*}/schema',
          '/schemas/ids/{*}/subjects', '/schemas/ids/{*}/versions', '/schemas/guids/{*}',
          '/associations/resources/{*}/{*}', /subjects, /schemas]
    - operation:
        ports: ['8081']
        methods: [POST]
        notPaths: ['/subjects/{*}', '/compatibility/subjects/{*}/versions', '/compatibility/subjects/{*}/versions/',
          '/compatibility/subjects/{*}/versions/{*}', '/subjects/{*}/versions']
    - operation:
        ports: ['8081']
        methods: [PUT]
        notPaths: [/config, '/config/{*}']
    - operation:
        ports: ['8081']
        paths: [/compatibility/subjects/%*, '/compatibility/subjects/:*', /config/%*,
          '/config/:*', /subjects/%*, '/subjects/:*']
  - from:
    - source:
        notPrincipals:
        - cluster.local/ns/kafka/sa/schemas
    to:
    - operation:
        ports: ['8081']
    when:
    - key: request.headers[x-sluice-path]
      values: [ambiguous]
  - from:
    - source:
        notPrincipals:
        - cluster.local/ns/kafka/sa/schemas
    to:
    - operation:
        ports: ['8081']
        notPaths: [/compatibility/subjects/common%2F*, /config/common%2F*, /subjects/common%2F*]
    when:
    - key: request.headers[x-sluice-path]
      values: [encoded-slash]
  - from:
    - source:
        notPrincipals:
        - cluster.local/ns/kafka/sa/schemas
    to:
    - operation:
        ports: ['8081']
    when:
    - key: request.headers[x-registry-groupid]
      values: ['*']
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/a
    to:
    - operation:
        ports: ['8081']
        methods: [GET]
        paths: ['/subjects/{*}/versions', '/subjects/{*}/versions/{*}', '/subjects/{*}/versions/{*}/schema',
          '/subjects/{*}/versions/{*}/referencedby', '/subjects/{*}/metadata', '/config/{*}']
        notPaths: [/config/orders-key, /config/orders-value, /config/shop-*, /subjects/orders-key/*,
          /subjects/orders-value/*, /subjects/shop-*]
    - operation:
        ports: ['8081']
        methods: [GET]
        paths: [/config/shop-key, /config/shop-value, /subjects/shop-key/*, /subjects/shop-value/*]
        notPaths: [/config/orders-key, /config/orders-value, /subjects/orders-key/*,
          /subjects/orders-value/*, /, /config, /schemas/types, '/schemas/ids/{*}',
          '/schemas/ids/{*}/schema', '/schemas/ids/{*}/subjects', '/schemas/ids/{*}/versions',
          '/schemas/guids/{*}', '/associations/resources/{*}/{*}', /subjects, /schemas]
    - operation:
        ports: ['8081']
        methods: [POST]
        paths: ['/subjects/{*}', '/compatibility/subjects/{*}/versions', '/compatibility/subjects/{*}/versions/',
          '/compatibility/subjects/{*}/versions/{*}']
        notPaths: [/compatibility/subjects/orders-key/*, /compatibility/subjects/orders-value/*,
          /compatibility/subjects/shop-*, /subjects/orders-key, /subjects/orders-value,
          /subjects/shop-*]
    - operation:
        ports: ['8081']
        methods: [POST]
        paths: [/compatibility/subjects/shop-key/*, /compatibility/subjects/shop-value/*,
          /subjects/shop-key, /subjects/shop-value]
        notPaths: [/compatibility/subjects/orders-key/*, /compatibility/subjects/orders-value/*,
          /subjects/orders-key, /subjects/orders-value, '/subjects/{*}/versions']
    - operation:
        ports: ['8081']
        methods: [POST]
        paths: ['/subjects/{*}/versions']
        notPaths: [/subjects/orders-key/*, /subjects/orders-value/*, /subjects/shop-*]
    - operation:
        ports: ['8081']
        methods: [POST]
        paths: ['/subjects/{*}/versions']
        notPaths: [/subjects/orders-key/*, /subjects/orders-value/*, '*-key/versions',
          '*-value/versions']
    - operation:
        ports: ['8081']
        methods: [POST]
        paths: [/subjects/shop-key/*, /subjects/shop-value/*]
        notPaths: [/subjects/orders-key/*, /subjects/orders-value/*, '/subjects/{*}',
          '/compatibility/subjects/{*}/versions', '/compatibility/subjects/{*}/versions/',
          '/compatibility/subjects/{*}/versions/{*}']
    - operation:
        ports: ['8081']
        methods: [DELETE]
    - operation:
        ports: ['8081']
        methods: [GET]
        paths: [/subjects, /schemas]
    - operation:
        ports: ['8081']
        methods: [PUT]
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/b
    to:
    - operation:
        ports: ['8081']
        methods: [GET]
        paths: ['/subjects/{*}/versions', '/subjects/{*}/versions/{*}', '/subjects/{*}/versions/{*}/schema',
          '/subjects/{*}/versions/{*}/referencedby', '/subjects/{*}/metadata', '/config/{*}']
        notPaths: [/config/common%2F*, /subjects/common%2F*]
    - operation:
        ports: ['8081']
        methods: [POST]
        paths: ['/subjects/{*}', '/compatibility/subjects/{*}/versions', '/compatibility/subjects/{*}/versions/',
          '/compatibility/subjects/{*}/versions/{*}']
        notPaths: [/compatibility/subjects/common%2F*, /subjects/common%2F*]
    - operation:
        ports: ['8081']
        methods: [DELETE]
    - operation:
        ports: ['8081']
        methods: [GET]
        paths: [/subjects, /schemas]
    - operation:
        ports: ['8081']
        methods: [POST]
        paths: ['/subjects/{*}/versions']
    - operation:
        ports: ['8081']
        methods: [PUT]
