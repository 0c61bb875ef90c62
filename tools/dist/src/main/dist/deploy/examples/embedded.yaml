# Three copies of a Spring Boot application that are the members of a ring of their own. They share the Secret
# "cart-credential", which has a group credential. docs/guides/kubernetes.md shows how to create it.
#
# The data lives only as long as the pods. Never delete several pods at once.
---
# The seed of all pods. They must find each other before they are ready.
apiVersion: v1
kind: Service
metadata:
  name: cart-peers
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: cart}
  ports:
    - {name: ring, port: 7400}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: cart
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: cart}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: cart
spec:
  replicas: 3
  # An old pod stops only after a new one is ready, and so has its share of the data.
  strategy:
    rollingUpdate: {maxSurge: 1, maxUnavailable: 0}
  minReadySeconds: 10
  selector:
    matchLabels: {app.kubernetes.io/name: cart}
  template:
    metadata:
      labels: {app.kubernetes.io/name: cart}
    spec:
      # Twice the setting stop-timeout, and 30 s for the application's requests and jobs.
      terminationGracePeriodSeconds: 60
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {app.kubernetes.io/name: cart}
      containers:
        - name: cart
          # Your application.
          image: cart:1.0
          env:
            - name: POD_IP
              valueFrom: {fieldRef: {fieldPath: status.podIP}}
            # In an IPv6 cluster, write "[$(POD_IP)]:7400".
            - {name: KRINGLE_LISTEN, value: "$(POD_IP):7400"}
            - {name: KRINGLE_SEEDS, value: "cart-peers:7400"}
            # More than half of the replicas, so that exactly one ring forms.
            - {name: KRINGLE_EXPECT, value: "3"}
            - {name: KRINGLE_SECURITY_CREDENTIAL, value: /mnt/kringle/credential}
            - name: KRINGLE_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            # Pods on one machine fail together, so the replicas of a record avoid sharing one.
            - name: KRINGLE_ZONE
              valueFrom: {fieldRef: {fieldPath: status.hostIP}}
            # The directory survives a crash of the container, but not the pod, so a stopping node hands its data over.
            - {name: KRINGLE_DATA, value: /var/lib/kringle/data}
            - {name: KRINGLE_ON_STOP, value: leave}
            - {name: KRINGLE_START_TIMEOUT, value: 5m}
            # Without this, an update would go on before the new pod has its data.
            - {name: MANAGEMENT_ENDPOINT_HEALTH_GROUP_READINESS_INCLUDE, value: "readinessState,kringle"}
            # Restarts the container if its node has ended (DOWN), but not if the node is merely not ready.
            - {name: MANAGEMENT_ENDPOINT_HEALTH_GROUP_LIVENESS_INCLUDE, value: "livenessState,kringle"}
            - {name: MANAGEMENT_ENDPOINT_HEALTH_GROUP_LIVENESS_STATUS_HTTPMAPPING_DOWN, value: "503"}
          ports:
            - {name: http, containerPort: 8080}
            - {name: ring, containerPort: 7400}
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
            - {name: credential, mountPath: /mnt/kringle, readOnly: true}
            - {name: data, mountPath: /var/lib/kringle}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: credential
          secret: {secretName: cart-credential, defaultMode: 0440}
        - name: data
          emptyDir: {}
        - name: tmp
          emptyDir: {}
