# Differs from the chart's defaults in every value, so that tools/deploy-check validates every part of the templates.
image: example/kringle:latest
imagePullSecrets: [{name: pull}]
replicas: 7
expect: 4
secret: certificates
storage: {size: 1Ti, class: fast}
javaOptions: -Xmx2g -XX:+UseG1GC
resources: {limits: {memory: 4Gi}}
stopTimeoutSeconds: 120
zoneField: metadata.labels['topology.kubernetes.io/zone']
env: [{name: KRINGLE_LOG_FORMAT, value: json}]
nodeSelector: {disk: ssd}
tolerations: [{key: storage, operator: Exists}]
topologySpreadConstraints:
  - maxSkew: 1
    topologyKey: topology.kubernetes.io/zone
    whenUnsatisfiable: DoNotSchedule
    labelSelector: {matchLabels: {app.kubernetes.io/instance: other}}
