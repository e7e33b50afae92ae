# The values of the chart. docs/kubernetes.md shows how to use them.

image:
  # Both are required. Build the image from deploy/Containerfile, at the release of this chart.
  repository: ''
  tag: ''
  pullPolicy: IfNotPresent
  pullSecrets: []

# Lets several nodes share a machine, whose loss can then lose acknowledged sales. Set it only for a trial.
acceptDataLoss: false

# Sections of the cluster file, as in docs/configuration.md: cluster, limits, logLevel, services, web and brand.
# The services and the shop start once services.fares is set, together with services.payments or sandboxBank.enabled.
config: {}

# The source of a volume with your fares, rules, timetable and brand, such as { configMap: { name: railway } }. It is mounted at /files.
files: {}
# The name of a Secret with your passwords and API keys. Name its files as /secrets/KEY in `config`. Each pod gets only those that it needs.
secretFiles: ''

nodes:
  count: 3
  # The ids of nodes whose volumes are lost. Each is decommissioned, and its pod joins under a new id.
  lost: []
  # Lets an upgrade restart the nodes although one is not ready, which can stop the sales.
  restartWhileDown: false
  storage: { size: 20Gi, className: '' }
  # The resources follow docs/sizing.md. CPU has no limit, because throttling delays heartbeats.
  resources: { requests: { cpu: '2', memory: 4Gi }, limits: { memory: 4Gi } }
  nodeSelector: {}
  tolerations: []

services:
  count: 2
  resources: { requests: { cpu: '1', memory: 1Gi }, limits: { memory: 1Gi } }

shop:
  count: 2
  resources: { requests: { cpu: '1', memory: 1Gi }, limits: { memory: 1Gi } }

# The resources of each other pod: the console with the staff site, the timetable's import, the backup, the sandbox bank, the Jobs and the pod `admin`.
others:
  resources: { requests: { cpu: 50m, memory: 256Mi }, limits: { memory: 1Gi } }
  # These two apply to every pod except the nodes, so also to the services and the shop.
  nodeSelector: {}
  tolerations: []

# Keeps a timetable on sale, as deploy.timetable does: { feed: /files/gtfs.zip, days: 14, layout: /files/layout.yaml, options: [] }
timetable: {}

# The continuous backup, with the keys of the cluster file's section `backup`: { to: 's3://BUCKET/PREFIX', region: eu-central-1, credentialsFrom: /secrets/s3 }.
# { claim: NAME } writes to an existing claim instead. The key is /secrets/backup.key, unless keyFrom names another file.
# caFile names a private CA of the S3 server, such as /files/s3-ca.crt. For a workload identity, accountAnnotations annotates the
# service accounts RELEASE-backup and RELEASE-restore.
backup: {}
# States that this cluster needs no backup. A new installation is refused without one of the two.
noBackup: false
# Archives departed runs to two existing claims on different disks: { claim: NAME, copyClaim: NAME, keep: 35d, schedule: '30 1 * * *' }.
# singleCopy: true replaces copyClaim. A schedule that is not daily needs `every`, such as 7d, after which `railkv status` expects the next run.
# timeZone, such as Asia/Shanghai, is the zone of the schedule. The default is that of the control plane, which is usually UTC.
# mountInAdmin: true lets the admin pod read the archive (docs/kubernetes.md#reading-the-archive).
archive: {}

# Fills the new volumes of an installation from a backup (docs/kubernetes.md#restoring). It never changes a volume that has data.
#   { backup: true } restores the newest point of `backup`. `to` with a time or `point` with a number chooses an earlier one, and `from`
#   names the saved cluster's id. skipErasures: true keeps the buyers who were erased after the point.
#   { snapshot: { claim: NAME, folder: PATH } } restores a snapshot from an existing claim.
# The restore needs temporary space on its machine, or on a volume of its own if you set scratchSize, such as 100Gi.
# backup: false or an empty snapshot.claim ends the restore, and an empty `to` or `from`, or `point: 0`, takes that value back.
restore: {}

# A bank that takes no real money.
sandboxBank:
  enabled: false
  publicUrl: http://localhost:7600

certificates:
  # Further names under which clients dial the nodes and the services.
  hosts: []
  # Renews all certificates at each upgrade and every week, instead of only those with less than a third of their year left.
  renew: false

# Publishes the shop and the payment provider's webhooks at the host of config.web.publicUrl. It needs config.web.trustedProxies.
ingress:
  enabled: false
  className: ''
  annotations: {}
  tlsSecret: ''

# The objects of the Prometheus Operator.
prometheus:
  enabled: false
  labels: {}
  # The alert rules: --set-file prometheus.rules=deploy/alerts.yaml
  rules: ''

clusterDomain: cluster.local
# Lets every process listen on IPv6, which a cluster without IPv4 needs.
ipv6: false
