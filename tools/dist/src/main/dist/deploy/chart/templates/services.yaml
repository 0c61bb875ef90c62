# Gives each pod a stable name, and is the seed of all pods. Nodes must find each other before they are ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-peers
  labels: {{ include "kringle.labels" . }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{ include "kringle.labels" . }}
  ports:
    - {name: ring, port: 7400}
---
# The one address of all clients: port 7400 for Java, and 7070 for HTTPS. It leads to a ready node.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
  labels: {{ include "kringle.labels" . }}
spec:
  selector: {{ include "kringle.labels" . }}
  ports:
    - {name: ring, port: 7400}
    - {name: https, port: 7070}
