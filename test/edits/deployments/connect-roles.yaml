# A Kafka Connect worker for one team, with the EnvoyFilter and the policy from sluice companions.
apiVersion: v1
kind: Namespace
metadata:
  name: pipelines
  labels:
    istio-injection: enabled
    pod-security.kubernetes.io/enforce: restricted
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: connect
  namespace: pipelines
spec:
  replicas: 1
  selector:
    matchLabels:
      app: connect
  template:
    metadata:
      labels:
        app: connect
      annotations:
        kafka.sluice.dev/role-namespaces: shop
        proxy.istio.io/config: |
          holdApplicationUntilProxyStarts: true
          proxyMetadata:
            EXIT_ON_ZERO_ACTIVE_CONNECTIONS: "true"
    spec:
      enableServiceLinks: false
      serviceAccountName: connect
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: connect
          image: confluentinc/cp-kafka-connect:7.9.2@sha256:0d1ae3dee3e3f5f1f2ba7b9d0f8b2b0d3ee1e4cf2a9f2a0d6b8ce2a8b9ab51c4
          env:
            - name: KAFKA_HEAP_OPTS
              value: -XX:MaxRAMPercentage=50
            - name: CONNECT_BOOTSTRAP_SERVERS
              value: kafka.events.svc.cluster.local:9092
            - name: CONNECT_GROUP_ID
              value: pipelines
            - name: CONNECT_CONFIG_STORAGE_TOPIC
              value: pipelines-configs
            - name: CONNECT_OFFSET_STORAGE_TOPIC
              value: pipelines-offsets
            - name: CONNECT_STATUS_STORAGE_TOPIC
              value: pipelines-status
            - name: CONNECT_KEY_CONVERTER
              value: org.apache.kafka.connect.json.JsonConverter
            - name: CONNECT_VALUE_CONVERTER
              value: org.apache.kafka.connect.json.JsonConverter
            - name: CONNECT_REST_ADVERTISED_HOST_NAME
              value: connect.pipelines.svc.cluster.local
          ports:
            - name: http-rest
              containerPort: 8083
          readinessProbe:
            httpGet:
              path: /
              port: http-rest
          resources:
            requests:
              cpu: 500m
              memory: 2Gi
            limits:
              memory: 2Gi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
---
apiVersion: v1
kind: Service
metadata:
  name: connect
  namespace: pipelines
spec:
  selector:
    app: connect
  ports:
    - name: http-rest
      port: 8083
---
# The names of the workers, by which they forward requests to each other.
apiVersion: v1
kind: Service
metadata:
  name: connect-workers
  namespace: pipelines
spec:
  clusterIP: None
  selector:
    app: connect
  ports:
    - name: http-workers
      port: 8083
      targetPort: http-rest
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  name: default
  namespace: pipelines
spec:
  mtls:
    mode: STRICT
---
apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata:
  name: connect-rest-paths
  namespace: pipelines
  labels:
    app.kubernetes.io/managed-by: sluice
spec:
  workloadSelector:
    labels:
      app: connect
  configPatches:
  - applyTo: HTTP_FILTER
    match:
      context: SIDECAR_INBOUND
    patch:
      operation: INSERT_FIRST
      value:
        name: sluice.rest_paths
        typed_config:
          '@type': type.googleapis.com/envoy.extensions.filters.http.lua.v3.Lua
          default_source_code:
            inline_string: |
              local bases = {}
              local routes = {
                {"GET", "^/connectors/([^/]+)/status$", "describe", {"read", "write", "delete", "alter", "describe"}},
                {"GET", "^/connectors/([^/]+)/tasks/([^/]+)/status$", "describe", {"read", "write", "delete", "alter", "describe"}},
                {"GET", "^/connectors/([^/]+)/topics$", "describe", {"read", "write", "delete", "alter", "describe"}},
                {"GET", "^/connectors/([^/]+)$", "read", {"read", "write"}},
                {"GET", "^/connectors/([^/]+)/config$", "read", {"read", "write"}},
                {"GET", "^/connectors/([^/]+)/tasks$", "read", {"read", "write"}},
                {"GET", "^/connectors/([^/]+)/offsets$", "read", {"read", "write"}},
                {"PUT", "^/connectors/([^/]+)/config$", "write", {"write"}},
                {"PUT", "^/connectors/([^/]+)/topics/reset$", "write", {"write"}},
                {"PATCH", "^/connectors/([^/]+)/config$", "write", {"write"}},
                {"PATCH", "^/connectors/([^/]+)/offsets$", "write", {"write"}},
                {"DELETE", "^/connectors/([^/]+)/offsets$", "write", {"write"}},
                {"PUT", "^/connectors/([^/]+)/pause$", "alter", {"write", "alter"}},
                {"PUT", "^/connectors/([^/]+)/resume$", "alter", {"write", "alter"}},
                {"PUT", "^/connectors/([^/]+)/stop$", "alter", {"write", "alter"}},
                {"POST", "^/connectors/([^/]+)/restart$", "alter", {"write", "alter"}},
                {"POST", "^/connectors/([^/]+)/tasks/([^/]+)/restart$", "alter", {"write", "alter"}},
                {"DELETE", "^/connectors/([^/]+)$", "delete", {"delete"}},
                {"GET", "^/$", "describe-any"},
                {"GET", "^/health$", "describe-any"},
                {"GET", "^/connector%-plugins$", "describe-any"},
                {"GET", "^/connector%-plugins/([^/]+)/config$", "describe-any"},
                {"PUT", "^/connector%-plugins/([^/]+)/config/validate$", "write-any"},
                {"GET", "^/connectors$", "read-all"},
                {"POST", "^/connectors$", "write-all"},
              }
              local function relative(path)
                local in_api = #bases == 0
                for _, base in ipairs(bases) do
                  if not in_api and (path .. "/"):sub(1, #base + 1) == base .. "/" then
                    path, in_api = path:sub(#base + 1), true
                  end
                end
                return "/" .. path:gsub("^/", ""):gsub("/$", ""), in_api
              end
              local function route_of(method, path)
                for _, route in ipairs(routes) do
                  local name = route[1] == method and path:match(route[2])
                  if name then
                    return name, route[3], route[4]
                  end
                end
              end
              local function mark(request, whole)
                local metadata, method = request:streamInfo():dynamicMetadata(), request:headers():get(":method")
                local function set(key, value)
                  metadata:set("envoy.filters.sluice", key, value)
                end
                local path, in_api = relative(whole)
                local name, word, verbs = route_of(in_api and method, path)
                if path:find("%%2F") then
                  if not verbs or not name:find("%%2F") then
                    return
                  end
                  set("slash", "/" .. name)
                end
                if word then
                  set("request", verbs and word .. "/" .. name or word)
                end
                for _, verb in ipairs(verbs or {}) do
                  set(verb, "/" .. name)
                  local topic = name:match("^(.*)%-key$") or name:match("^(.*)%-value$")
                  if topic then
                    set(verb .. "-topic", "/" .. topic)
                  end
                end
                if not word or word == "administer" then
                  set("write-path", path)
                  if method == "GET" or method == "HEAD" then
                    set("read-path", path)
                  end
                end
              end
              function envoy_on_request(request)
                local path, slashes = (request:headers():get(":path") or ""):match("^[^?]*"):gsub("%%2F", "/")
                if path:find("[^%w/._-]") or (path .. "/"):find("/%.%.?/") then
                  request:headers():replace("x-sluice-path", "ambiguous")
                elseif slashes > 0 then
                  request:headers():replace("x-sluice-path", "encoded-slash")
                end
                local whole = (request:headers():get(":path") or ""):match("^[^?]*")
                if whole:find("^/") and not whole:find("//") and request:headers():get("x-sluice-path") ~= "ambiguous" and not request:headers():get("x-registry-groupid") then
                  mark(request, whole)
                end
              end
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  name: connect-rest-api
  namespace: pipelines
  labels:
    app.kubernetes.io/managed-by: sluice
  annotations:
    kafka.sluice.dev/rest-api: '{"resources":"connectors","ports":[8083],"trustDomain":"cluster.local","unrestricted":["pipelines/connect"],"roleNamespaces":["shop"],"format":2}'
spec:
  selector:
    matchLabels:
      app: connect
  action: DENY
  rules:
  - from:
    - source:
        notPrincipals:
        - cluster.local/ns/pipelines/sa/connect
        - cluster.local/ns/shop/sa/checkout
    to:
    - operation:
        ports: ['8083']
  - from:
    - source:
        notPrincipals:
        - cluster.local/ns/pipelines/sa/connect
    to:
    - operation:
        ports: ['8083']
    when:
    - key: experimental.envoy.filters.sluice[slash]
      values: [/*]
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/checkout
    to:
    - operation:
        ports: ['8083']
    when:
    - key: experimental.envoy.filters.sluice[request]
      notValues: [describe-any, write-any]
    - key: experimental.envoy.filters.sluice[write]
      notValues: [/shop.*]
