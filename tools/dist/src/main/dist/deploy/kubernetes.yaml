# A ring of three nodes, with TLS between the nodes, and HTTPS and tokens for clients. The pods wait for the Secret
# kringle-nodes, which has NAME.key and NAME.crt for each pod. docs/install.md shows how to create it.
---
# Gives each pod a stable name. Nodes must find each other before they are ready.
apiVersion: v1
kind: Service
metadata:
  name: kringle-peers
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: kringle}
  ports:
    - {name: ring, port: 7400}
---
# For clients: https://kringle:7070 reaches a ready node.
apiVersion: v1
kind: Service
metadata:
  name: kringle
spec:
  selector: {app.kubernetes.io/name: kringle}
  ports:
    - {name: https, port: 7070}
---
# A record has three replicas, and is available while two of them are.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: kringle
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: kringle}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: kringle
spec:
  serviceName: kringle-peers
  replicas: 3
  # No node is ready before the others have started. Updates still replace one pod at a time.
  podManagementPolicy: Parallel
  minReadySeconds: 10
  selector:
    matchLabels: {app.kubernetes.io/name: kringle}
  template:
    metadata:
      labels: {app.kubernetes.io/name: kringle}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      # Twice the setting stop-timeout, in which the node hands its data over.
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {app.kubernetes.io/name: kringle}
      initContainers:
        # Only this container mounts the Secret, so a node cannot read the keys of the others.
        - name: credentials
          image: kringle:0.6.0
          command:
            - sh
            - -euc
            - |
              umask 077
              mkdir -p "$KRINGLE_DATA"
              install -m 0600 "/mnt/nodes/$POD.key" "$KRINGLE_DATA/node.key"
              install -m 0600 "/mnt/nodes/$POD.crt" "$KRINGLE_DATA/node.crt"
          env:
            - name: POD
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/kringle}
            - {name: nodes, mountPath: /mnt/nodes, readOnly: true}
      containers:
        - name: kringle
          image: kringle:0.6.0
          args:
            - node
            - --name=$(POD)
            - --listen=0.0.0.0:7400
            - --advertise=$(POD).kringle-peers:7400
            - --seeds=kringle-0.kringle-peers:7400,kringle-1.kringle-peers:7400,kringle-2.kringle-peers:7400
            - --expect=3
          env:
            - name: POD
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            # Pods on one machine fail together, so the replicas of a record should avoid sharing one.
            - name: KRINGLE_ZONE
              valueFrom: {fieldRef: {fieldPath: status.hostIP}}
            # A node rejects requests for host names that it does not know.
            - name: KRINGLE_HTTP_GATEWAY_ALLOWED_HOSTS
              value: kringle,kringle.$(NAMESPACE),kringle.$(NAMESPACE).svc,kringle.$(NAMESPACE).svc.cluster.local
            - {name: KRINGLE_JAVA_OPTS, value: -Xmx512m}
            # A node that has left its ring stands by until its pod is deleted.
            - {name: KRINGLE_LEAVE_MARKER, value: /tmp/left.txt}
            # Pulling images and attaching volumes can delay the other pods.
            - {name: KRINGLE_START_TIMEOUT, value: 10m}
            - {name: KRINGLE_HTTP_GATEWAY_TLS_CERTIFICATES, value: /var/lib/kringle/data/node.crt}
            - {name: KRINGLE_HTTP_GATEWAY_TLS_KEY, value: /var/lib/kringle/data/node.key}
          ports:
            - {name: ring, containerPort: 7400}
            - {name: https, containerPort: 7070}
          startupProbe:
            httpGet: {path: /livez, port: https, scheme: HTTPS}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 150
          livenessProbe:
            httpGet: {path: /livez, port: https, scheme: HTTPS}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /readyz, port: https, scheme: HTTPS}
            periodSeconds: 5
            timeoutSeconds: 3
          resources:
            requests: {cpu: "1", memory: 1Gi}
            limits: {memory: 1Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/kringle}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: nodes
          secret: {secretName: kringle-nodes, defaultMode: 0440}
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 10Gi}
