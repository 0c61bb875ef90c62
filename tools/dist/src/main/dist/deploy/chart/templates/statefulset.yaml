{{- $name := .Release.Name }}
{{- $replicas := int .Values.replicas }}
{{- $expect := int .Values.expect }}
{{- if and .Release.IsInstall (or (gt $expect $replicas) (le (mul 2 $expect) $replicas)) }}
{{- fail "set expect to more than half of replicas, and at most to replicas, so that exactly one ring forms" }}
{{- end -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{ include "kringle.labels" . }}
spec:
  serviceName: {{ $name }}-peers
  replicas: {{ $replicas }}
  # No node is ready before the others have started.
  podManagementPolicy: Parallel
  # With that policy, a rolling update would delete a pod while another is down. deploy/roll replaces them instead.
  updateStrategy: {type: OnDelete, rollingUpdate: null}
  minReadySeconds: 10
  selector:
    matchLabels: {{ include "kringle.labels" . }}
  template:
    metadata:
      labels: {{ include "kringle.labels" . }}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      # Twice the setting stop-timeout, in which the node hands its data over.
      terminationGracePeriodSeconds: {{ mul 2 .Values.stopTimeoutSeconds }}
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
                  matchLabels: {{ include "kringle.labels" . }}
      {{- range $key := list "imagePullSecrets" "nodeSelector" "tolerations" "topologySpreadConstraints" }}
      {{- with get $.Values $key }}
      {{ $key }}: {{ toJson . }}
      {{- end }}
      {{- end }}
      initContainers:
        # Only this container mounts the Secret, so a node cannot read the keys of the others.
        - name: credentials
          image: {{ .Values.image }}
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
            {{- include "kringle.containerSecurity" . | nindent 12 }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/kringle}
            - {name: nodes, mountPath: /mnt/nodes, readOnly: true}
      containers:
        - name: kringle
          image: {{ .Values.image }}
          args:
            - node
            - --name=$(POD)
            - --listen=0.0.0.0:7400
            - --advertise=$(POD).{{ $name }}-peers.$(NAMESPACE).svc:7400
            - --seeds={{ $name }}-peers.$(NAMESPACE).svc:7400
            - --expect={{ $expect }}
          env:
            - name: POD
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            # The replicas of a record are in different zones.
            - name: KRINGLE_ZONE
              valueFrom: {fieldRef: {fieldPath: {{ quote .Values.zoneField }}}}
            # A node rejects requests for host names that it does not know.
            - name: KRINGLE_HTTP_GATEWAY_ALLOWED_HOSTS
              value: {{ $name }},{{ $name }}.$(NAMESPACE),{{ $name }}.$(NAMESPACE).svc,{{ $name }}.$(NAMESPACE).svc.cluster.local
            - {name: KRINGLE_JAVA_OPTS, value: {{ quote .Values.javaOptions }}}
            - {name: KRINGLE_STOP_TIMEOUT, value: {{ int .Values.stopTimeoutSeconds }}s}
            # A node that has left its ring stands by until its pod is deleted.
            - {name: KRINGLE_LEAVE_MARKER, value: /tmp/left.txt}
            # Pulling images and attaching volumes can delay the other pods.
            - {name: KRINGLE_START_TIMEOUT, value: 10m}
            - {name: KRINGLE_HTTP_GATEWAY_TLS_CERTIFICATES, value: /var/lib/kringle/data/node.crt}
            - {name: KRINGLE_HTTP_GATEWAY_TLS_KEY, value: /var/lib/kringle/data/node.key}
            {{- with .Values.env }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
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
            {{- toYaml .Values.resources | nindent 12 }}
          securityContext:
            {{- include "kringle.containerSecurity" . | nindent 12 }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/kringle}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: nodes
          secret: {secretName: {{ .Values.secret | default (print $name "-nodes") }}, defaultMode: 0440}
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.class }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: {storage: {{ .Values.storage.size }}}
