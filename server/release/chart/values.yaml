# SPDX-FileCopyrightText: The Roster authors
# SPDX-License-Identifier: Apache-2.0

# 1 to 9. Three servers survive the loss of one, five of two. Change it with helm upgrade, not with kubectl scale.
replicas: 3
# Accepts a change of replicas that can lose the quorum or stall the update.
forceScaling: false
image:
  repository: roster
  # By default the version of the chart.
  tag: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []

# For a trial: no users and no TLS, so no secrets. Everybody who reaches a server may do everything.
insecure: false
# Has the file users.json.
usersSecret: roster-users
# Has the files tls.crt, tls.key and ca.crt.
tlsSecret: roster-tls
# Optional. Has the file secret.keys, which decrypts sealed values in configurations.
secretKeysSecret: ""
# Optional. Has the files that sign-on providers in users.json refer to. Mounted at /etc/roster/sign-on.
signOnSecret: ""

# Further server settings by their keys. dns-port: 8053 also creates the Service RELEASE-dns.
settings: {}
# As in a container or pod, such as env: [{name: JAVA_OPTS, value: -Xmx512m}].
env: []
envFrom: []
extraVolumes: []
extraVolumeMounts: []

# For all objects and pods, except the volume claims.
commonLabels: {}
podLabels: {}
podAnnotations: {}

# The Service for clients.
service:
  # ClusterIP, NodePort or LoadBalancer.
  type: ClusterIP
  annotations: {}
# For the console and the HTTP APIs.
ingress:
  enabled: false
  className: ""
  # Required.
  host: ""
  # Optional. Has the certificate of the host.
  tlsSecret: ""
  annotations: {}
# Needs the Prometheus Operator.
serviceMonitor:
  enabled: false
  # Has the key token: a token with the role read in all namespaces. Required unless insecure is set.
  tokenSecret: ""
  # By default that of Prometheus.
  interval: ""
  labels: {}

storage:
  size: 2Gi
  className: ""
resources:
  requests:
    cpu: 500m
    memory: 1Gi
  limits:
    memory: 1Gi
# The chart adds runAsNonRoot: true if runAsUser is above 0.
podSecurityContext:
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  # Otherwise each start would let the group read the server's private files.
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault
# For the server's container. Adds to the chart's read-only root file system without capabilities, or overrides it.
securityContext: {}
# The server does not call the Kubernetes API, and needs no account of its own.
serviceAccount:
  create: false
  # By default that of the release if create is set, and otherwise the namespace's default account.
  name: ""
  # For an account that the chart creates.
  annotations: {}
  # Mounts the account's token.
  automount: false

# Without entries, the servers prefer different zones. Entries replace that, and need only a topologyKey: the defaults
# are maxSkew: 1, whenUnsatisfiable: ScheduleAnyway, and a labelSelector for the servers.
topologySpreadConstraints: []
# Without a podAntiAffinity, the servers prefer different nodes.
affinity: {}
# As in a pod.
nodeSelector: {}
tolerations: []
priorityClassName: ""
schedulerName: ""
runtimeClassName: ""
terminationGracePeriodSeconds: 30
dnsPolicy: ""
dnsConfig: {}
hostAliases: []
initContainers: []
# Run beside the server.
extraContainers: []
