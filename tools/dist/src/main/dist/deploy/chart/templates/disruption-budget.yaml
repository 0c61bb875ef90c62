# A record has three replicas, and is available while two of them are.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ .Release.Name }}
  labels: {{ include "kringle.labels" . }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{ include "kringle.labels" . }}
