# See docs/containers.md.

# Required: the image of kvnode, with a tag or digest.
image: ""
imagePullSecrets: []

# Required: a secret with the cluster key as kv.key, and root-password for init.
secret: ""

# Creates the cluster. Turn it off afterwards.
init: false

# Raising it adds members. Before you lower it, remove the members with the highest numbers.
replicas: 3

# After the loss of a majority: the pod of the survivor, which then runs alone. Clear it afterwards.
recoverFrom: ""

# These cannot change after the installation. The first replaces the release name in the names of all objects.
fullnameOverride: ""
clusterDomain: cluster.local
storage:
  size: 10Gi
  className: ""

resources:
  requests: {cpu: 500m, memory: 2Gi}
  limits: {memory: 2Gi}

# The service for clients.
service:
  type: ClusterIP
  annotations: {}
  # More names or addresses for the members' certificates, such as that of a load balancer.
  hosts: []

# The text of an identity file, by which pipelines and pods log in (docs/identities.md). Changes need no restart.
identities: ""

backup:
  # s3://bucket/prefix, or a directory below /backup.
  to: ""
  # A ReadWriteMany claim to mount at /backup.
  claim: ""
  # A secret with variables such as AWS_ACCESS_KEY_ID.
  credentialsSecret: ""
  # A secret with the encryption key as backup.key.
  keySecret: ""

# Like init, but creates the cluster from a backup. Uses the claim and the secrets of "backup".
restore:
  from: ""
  # A time such as 2026-12-22T13:05:00Z. The default is the latest state.
  at: ""
  # Also restores a backup in which authentication is disabled.
  allowOpen: false
  # For secrets in a backup without a key: a Secret whose entry data-keys is the file from "kvctl data-key save".
  dataKeySecret: ""
  # If a data key is missing, continues without the values of its secrets.
  withoutSecrets: false

# Turn this off to try the chart on a single machine.
oneMemberPerMachine: true
nodeSelector: {}
tolerations: []
priorityClassName: ""
serviceAccountName: ""
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 1654
  runAsGroup: 1654
  fsGroup: 1654
  # Otherwise every start would open the data directory to the group.
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}

# Additions to the members' pods.
podAnnotations: {}
extraArgs: []
extraEnv: []
extraVolumes: []
extraVolumeMounts: []
