# docs/operating/kubernetes.md has the procedures.
image:
  repository: "" # required: where you pushed the container image
  tag: "" # default: the chart's appVersion
  pullSecrets: [] # such as [{name: registry}]

cluster:
  # Shard groups of three nodes; 0 is a single server. Decommission a group before you lower this.
  groups: 0
  # What the nodes of a group must not share: zone (Kubernetes 1.35 or later), host, or none (for evaluation).
  spread: host
  # Whether the first pod creates a cluster if its volume is empty and it finds no member. That cluster serves once three pods have joined.
  create: true
  # How long a pod waits until the cluster can do without it. Kubernetes then stops it anyway.
  drainTimeoutSeconds: 3600
  dnsDomain: cluster.local

# A Secret with the keys join, admin-sha256, metrics and metrics-sha256. Default: the chart generates one.
existingSecret: ""

tls:
  # A Secret with tls.crt and tls.key. The client ports then accept only TLS.
  secretName: ""
  listenAddress: "" # of those ports; default: "[::]", which is IPv4 and IPv6

tier:
  url: "" # such as s3://bucket/prefix
  after: 30d
  endpoint: ""
  region: ""
  # A Secret with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.
  secretName: ""

backup:
  url: "" # such as s3://bucket/prefix, or a path in extraVolumeMounts that all pods share. Group N is stored at URL/N
  schedule: "" # in cron syntax; default: "0 2 * * *"
  keep: 0 # how many backups of each group to keep; 0 is all
  extraArgs: [] # of tsdb backup, such as [--endpoint=https://s3.example.org]
  # Like tier.secretName. A pod has one set of credentials, so the two must not differ.
  secretName: ""
  kubectlImage: "" # default: registry.k8s.io/kubectl in the version of the cluster

# Fills empty volumes from a backup, with the credentials of backup.secretName. Unset the URL afterwards.
restore:
  url: "" # a former backup.url
  backups: {} # by group, such as {"1": 20261124T133540.071Z-5a1f0c8e}; default: the newest
  extraArgs: [] # of tsdb restore

# The server's settings file (docs/configuration.md), such as {Storage: {Retention: 90d}}.
settings: {}

# Kubernetes cannot change these in an existing StatefulSet: see "Enlarging the volumes".
storage:
  size: 100Gi
  className: ""

resources:
  requests: { cpu: "1", memory: 4Gi }
  limits: { memory: 4Gi } # for about 1 million series per group: see docs/operating/sizing.md

service:
  type: ClusterIP
  annotations: {}

serviceMonitor:
  enabled: false
  labels: {}
  interval: 30s
  # With TLS. Default: trust ca.crt of tls.secretName, and expect the name RELEASE.NAMESPACE.svc.
  tlsConfig: {}

serviceAccount:
  annotations: {}
  mountToken: false # Kubernetes service discovery needs it
  discovery: namespace # where that token may discover targets: namespace, cluster or none

podSecurityContext:
  runAsNonRoot: true
  fsGroup: 1654
  fsGroupChangePolicy: OnRootMismatch # keeps the owner-only modes of the keys
  seccompProfile: { type: RuntimeDefault }

podAnnotations: {}
podLabels: {}
priorityClassName: ""
nodeSelector: {}
tolerations: []
initContainers: [] # run before a restore
extraEnv: []
extraVolumes: []
extraVolumeMounts: []
