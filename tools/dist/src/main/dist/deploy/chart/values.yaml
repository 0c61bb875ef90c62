# The objects are named after the release. docs/guides/kubernetes.md has the procedures to install, update and scale a ring.

# The image that you have built from the Containerfile.
image: kringle:0.7.0
imagePullSecrets: []

# The number of nodes. Before you raise it, add the new pods to the Secret. Before you lower it, let the last pods leave
# the ring.
replicas: 3

# The number of nodes that start the ring together: more than half of the replicas at installation. Leave it unchanged
# when you scale.
expect: 3

# The Secret that has POD.key and POD.crt for each pod. Empty: RELEASE-nodes.
secret: ""

# The volume of each node. An empty class selects the cluster's default. Neither can change after installation.
storage:
  size: 10Gi
  class: ""

# The heap follows the memory limit. If you set -Xmx here, leave half of the memory for RocksDB and the page cache.
javaOptions: ""
resources:
  requests: {cpu: "1", memory: 1Gi}
  limits: {memory: 1Gi}

# The time in which a stopping node hands its data over, in seconds. Kubernetes waits twice as long.
stopTimeoutSeconds: 15

# The field of a pod that names its zone. Pods on one machine fail together, so the replicas of a record avoid sharing
# one.
zoneField: status.hostIP

# Further variables of the nodes, such as {name: KRINGLE_LOG_FORMAT, value: json}.
env: []

nodeSelector: {}
tolerations: []
topologySpreadConstraints: []
