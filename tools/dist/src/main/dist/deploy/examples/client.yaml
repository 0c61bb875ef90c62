# Five copies of a Spring Boot application, as clients of the ring in the namespace "default". They run in any
# namespace, and share the Secret "kringle", which has an access token and the ring's certificate. docs/guides/kubernetes.md shows
# how to create it.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: shop
spec:
  # Clients store nothing, so any number of copies and any update strategy is safe.
  replicas: 5
  selector:
    matchLabels: {app.kubernetes.io/name: shop}
  template:
    metadata:
      labels: {app.kubernetes.io/name: shop}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: shop
          # Your application.
          image: shop:1.0
          env:
            - {name: KRINGLE_CLIENT, value: "true"}
            - {name: KRINGLE_SEEDS, value: "kringle.default.svc:7400"}
            - {name: KRINGLE_TOKEN_FILE, value: /mnt/kringle/token}
            - {name: KRINGLE_SECURITY_ISSUERS, value: /mnt/kringle/ring.crt}
            - name: KRINGLE_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - {name: KRINGLE_START_TIMEOUT, value: 5m}
            # The pod gets no requests while it reaches no member.
            - {name: MANAGEMENT_ENDPOINT_HEALTH_GROUP_READINESS_INCLUDE, value: "readinessState,kringle"}
            # Restarts the container if its node has ended (DOWN), but not if the node is merely not ready.
            - {name: MANAGEMENT_ENDPOINT_HEALTH_GROUP_LIVENESS_INCLUDE, value: "livenessState,kringle"}
            - {name: MANAGEMENT_ENDPOINT_HEALTH_GROUP_LIVENESS_STATUS_HTTPMAPPING_DOWN, value: "503"}
          ports:
            - {name: http, containerPort: 8080}
          startupProbe:
            httpGet: {path: /actuator/health/liveness, port: http}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 180
          livenessProbe:
            httpGet: {path: /actuator/health/liveness, port: http}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /actuator/health/readiness, port: http}
            periodSeconds: 5
            timeoutSeconds: 3
          resources:
            requests: {cpu: 500m, memory: 1Gi}
            limits: {memory: 1Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: kringle, mountPath: /mnt/kringle, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: kringle
          secret: {secretName: kringle, defaultMode: 0440}
        - name: tmp
          emptyDir: {}
