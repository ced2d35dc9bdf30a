# The manual is docs/operate/kubernetes.md. Sizes are whole numbers of Mi, Gi or Ti.

# The name of the StatefulSet and of the clients' Service, and the prefix of all other names. Default: the release's.
fullnameOverride: ""
# Whether a subchart is named RELEASE-ALIAS instead. A subchart needs this value or fullnameOverride.
distinctNames: null
# The cluster's name. Only a recovery changes it. Default: the name of the StatefulSet.
clusterId: ""
# 3 or 5, or 1 for development. An upgrade adds or removes members.
members: 3

image:
  repository: ratis-kv
  # Default: the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  # Names of Secrets, in addition to global.imagePullSecrets.
  pullSecrets: []
  # Provides the shell and the file tools of the toolbox and of recovery.mode=upload.
  shell: busybox:1.37

# The request and the limit of a member, at least 1536Mi. Half of it is heap, and more memory caches more keys.
memory: 2Gi
# A request only, because a throttled leader loses its leadership.
cpu: "1"
# Requests and limits that override `memory` and `cpu`. A CPU limit also applies to all containers that have none.
resources: {}
# Added to the members' pods, in the form that Kubernetes uses.
extraEnv: []
extraVolumes: []
extraVolumeMounts: []
# Any other settings of docs/reference/configuration.md, such as `http.console: read-only`.
settings: {}

storage:
  # The size of the store at which writes that add data are rejected.
  quota: 8Gi
  # The size of each member's volume, at least 2.5 times the quota and 2Gi.
  size: 20Gi
  # Default: the default storage class. To change it or the size later, see "Grow the volumes" in the manual.
  className: ""
  # Use ReadWriteOnce if the driver lacks this mode.
  accessMode: ReadWriteOncePod

# The user and group of all pods. With null, and always on OpenShift, the platform assigns them.
userId: 10001

# Scheduling. The first four apply to all pods, and the others to the members.
nodeSelector:
  kubernetes.io/os: linux
  # If your image has only one architecture, add kubernetes.io/arch.
tolerations: []
nodeAffinity: {}
priorityClassName: ""
# Whether members must run on different nodes (required), or may share one (preferred).
antiAffinity: required
# Whether members must be spread evenly over zones (required), or only if possible (preferred).
zoneSpread: preferred

# Of all pods, including those of hooks and jobs.
podLabels: {}
podAnnotations: {}

# The hooks, the test, the toolbox and the other small containers.
tools:
  # Override podLabels and podAnnotations in every pod that is no member, also in workers and the archiver.
  podLabels: {}
  podAnnotations: {}
  resources: {}
  extraEnv: []
  extraVolumes: []
  extraVolumeMounts: []

# The members' service account. It needs a cloud identity only to read an archive during a recovery.
serviceAccount:
  annotations: {}

# The clients' Service.
service:
  type: ClusterIP
  annotations: {}

networkPolicy:
  enabled: true
  # Peers that may connect as clients, besides this namespace and those labeled ratis-kv/client=true.
  clients: []
  # Egress rules for pods that read or write an archive.
  archiveEgress:
    - ports:
        - port: 443
          protocol: TCP
  # Egress rules with which members fetch the keys for security.serviceAccountLogin. Default: ports 443 and 6443.
  apiServerEgress: []
  # Egress rules for the setting security.jwt.issuers. Default: its ports, except those that apiServerEgress restricts.
  # An empty list adds no rule.
  issuerEgress: null

rollOut:
  # `hooks` for a tool that runs Helm's hooks, or `apply` for manifests that are applied as they are. Default: `hooks`
  # if the renderer knows the cluster's kinds, as Helm, Flux's HelmRelease and Argo CD do.
  mode: ""
  # How long a restarted member must be ready before the next one is restarted.
  minReadySeconds: 15
  # How long a roll-out waits without progress. Raise it if a member needs longer to start, restore or catch up.
  timeoutSeconds: 900
  # The complete name of the image that runs the hooks. Default: the members' image.
  image: ""

security:
  enabled: false
  # The first step in securing a running cluster: members accept connections with and without TLS.
  acceptPlaintext: false
  # Lets pods log in with a token of their service account for the audience NAME.NAMESPACE.svc.
  serviceAccountLogin: false
  # Creates the users `backup` and `monitoring` if they are needed and do not exist.
  createUsers: true
  certManager:
    enabled: false
    # Further names and addresses of the members' certificate, such as those of a load balancer.
    dnsNames: []
    ipAddresses: []
    clusterDomain: cluster.local
    # Users in this namespace, such as those of workers, for whom to issue a certificate into the Secret NAME-USER-tls.
    users: []
    # A ClusterIssuer that issues all users' certificates, so that applications in other namespaces can have their own.
    clientIssuer: ""
  # Without cert-manager: the Secrets that `kvctl cert issue ... --kubernetes` prints.
  secrets:
    members: ""
    # Of the user `backup`, with backup.enabled or archive.enabled.
    backup: ""
    # Of the user `monitoring`, with monitoring.serviceMonitor.
    monitoring: ""

# Users, roles, quotas, queues, topics and bindings (docs/operate/apply.md).
apply:
  # The text of the file: write `file: |` and indent it, or pass --set-file apply.file=FILE.
  file: ""
  # Removes the users and roles that the file omits, except for the chart's own.
  prune: false

# Serves etcd's protocol and the HTTP API beside each member.
gateway:
  enabled: false
  port: 2379
  # With security.acceptPlaintext, a second gateway serves this port without TLS.
  plaintextPort: 2379
  # At least 1Gi.
  memory: 1Gi
  cpu: 250m
  resources: {}
  extraEnv: []
  # Of the members' extraVolumes.
  extraVolumeMounts: []
  # Any other settings of docs/reference/gateway-settings.md, such as `gateway.max-watches: 50000`.
  settings: {}

# Writes verified backups to the claim RELEASE-backups, which is never deleted.
backup:
  enabled: false
  schedule: "7 * * * *"
  keep: 24
  # At least (keep + 2) times storage.quota. A rebuild or a paused restore adds up to keep / 2 backups.
  size: 208Gi
  # Prefer a storage class that fails independently of the members' volumes.
  className: ""
  accessMode: ReadWriteOnce
  # A claim to use instead.
  existingClaim: ""
  # A job is ended after this time. Raise it and the interval for a store of 100 GiB or more.
  timeoutSeconds: 3000
  resources: {}
  extraEnv: []
  extraVolumes: []
  extraVolumeMounts: []

# Archives the cluster continuously (docs/operate/archive.md).
archive:
  enabled: false
  # s3://BUCKET/PREFIX, or a directory below /archive.
  target: ""
  # A Secret with the S3 variables of docs/reference/archive.md.
  secret: ""
  # A Secret whose entry archive.key encrypts the archive.
  keySecret: ""
  # A Secret whose entry ca.crt has the certificate authorities of the S3 server.
  caSecret: ""
  # A ReadWriteMany claim to mount at /archive.
  claim: ""
  keep: 14d
  # Further options of `kvctl archive run`.
  args: []
  resources: {}
  extraEnv: []
  extraVolumes: []
  extraVolumeMounts: []
  # For a cloud identity, such as `eks.amazonaws.com/role-arn`.
  serviceAccount:
    annotations: {}

monitoring:
  # Both need the Prometheus operator.
  serviceMonitor: false
  # The rules cover every cluster that a Prometheus scrapes, so enable them in one release only.
  rules: false
  # Labels by which Prometheus selects these objects.
  labels: {}

# Deployments that run table sync, a link or the bridge, by name:
#   orders:
#     args: [sync, run, /config/sync.yaml]   # of kvctl; the chart adds --metrics
#     files: {sync.yaml: "..."}              # mounted at /config
#     secrets: [databases]                   # each is mounted at /secrets/NAME
#     envSecret: ""                          # a Secret with variables, such as KVCTL_AMQP_URI
#     certificateSecret: ""                  # the user's certificate; required with security.enabled
#     replicas: 1
#     memory: 640Mi
#     cpu: 100m
#     resources: {}                          # also extraEnv, extraVolumes and extraVolumeMounts
workers: {}

# Fills the members' volumes before they start (docs/operate/kubernetes-recovery.md). After a restore or promotion, the
# cluster delivers no messages until `kvctl restore accept`.
recovery:
  # restore    from recovery.source, which is an archive or a backup file
  # upload     from a backup file that you send to each pod
  # standby    the pods follow the archive in recovery.source, and serve no requests
  # promote    turns the standbys into members
  # relocate   records this namespace's addresses in volumes that come from another namespace
  mode: ""
  # As for `archive`. The target can also be a backup file below /archive.
  source:
    target: ""
    secret: ""
    keySecret: ""
    caSecret: ""
    claim: ""
  # The point at which a restore or promotion ends: a time such as 2026-03-02T14:05:00Z, or a log index.
  to: ""
  toIndex: 0
  # Further options of the command, such as --delay=1h, --to-end or --reset-access.
  args: []

# A pod with kvctl, a shell, the archive and scratch space. Render only templates/toolbox.yaml with it.
toolbox:
  enabled: false
  # Mounts the claim of the backups at /backups.
  backups: false
  serviceAccountName: default
