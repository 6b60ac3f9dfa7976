# SPDX-FileCopyrightText: The Roster authors
# SPDX-License-Identifier: Apache-2.0

# The number of servers, 1 to 9. Three tolerate the loss of one, and five the loss of two.
# Change it with helm upgrade, not with kubectl scale.
replicas: 3
# The chart rejects a change of replicas that could lose the quorum or stall the update. true allows it anyway.
forceScaling: false
# true replaces each server with an idle container on its volume, in which you can restore a backup. Roster is down
# meanwhile. See "Disaster recovery on Kubernetes" in the manual.
maintenance: false
image:
  repository: roster
  # Default: the version of the chart.
  tag: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []

# The objects are named after the release. Set these before you install: helm upgrade keeps the installed names.
# With an override, Helm needs permission to list StatefulSets.
# Appended to the name of the release, unless that already contains it.
nameOverride: ""
# The whole name. It takes precedence over nameOverride.
fullnameOverride: ""
# Applies both overrides also without access to the cluster, as in helm template and Argo CD. Do not set it for a
# release that is installed under another name: its servers would be renamed, and start with empty volumes.
offlineNameOverrides: false

# Only for trying Roster out: turns off authentication and TLS, so you need no Secrets.
# Anyone who can reach a server then has full access.
insecure: false
# The name of a Secret with the key users.json, which defines the users and their permissions.
usersSecret: roster-users
# The name of a Secret with the keys tls.crt, tls.key and ca.crt: the servers' certificate, its key and its CA.
tlsSecret: roster-tls
# Optional. The name of a Secret with the key secret.keys, which decrypts sealed values in configurations.
secretKeysSecret: ""
# Optional. The name of a Secret with the files that the identity providers in users.json refer to.
# It is mounted at /etc/roster/sign-on.
signOnSecret: ""

# More server settings, named like the options of roster server without the leading dashes.
# They override the options that the chart sets. If you change a port, applications still use the Service's ports 8848
# and 9848. dns-port: 8053 turns DNS on, and creates the Service NAME-dns for UDP and TCP. That Service is always
# internal, because DNS has no authentication. Unless insecure is true, also name the namespaces that DNS shows, as in
# dns-namespaces: [public], or "*" for all.
settings: {}
# Kubernetes fields for the server's container and pod. Example: env: [{name: JAVA_OPTS, value: -Xmx512m}].
env: []
envFrom: []
extraVolumes: []
extraVolumeMounts: []

# Labels for all objects and pods, except the PersistentVolumeClaims. They are added to the standard app.kubernetes.io
# labels. Selectors use only the label app.
commonLabels: {}
# Labels and annotations for the pods only.
podLabels: {}
podAnnotations: {}

# The Service that applications connect to, with the ports 8848 and 9848.
service:
  # ClusterIP, NodePort or LoadBalancer.
  type: ClusterIP
  annotations: {}
# An Ingress for the console and the HTTP APIs. gRPC clients need the Service. Unless insecure is true, the ingress
# controller must connect to the servers with HTTPS.
ingress:
  enabled: false
  className: ""
  # Required if the Ingress is enabled.
  host: ""
  # Optional. The name of a Secret with the TLS certificate for this host.
  tlsSecret: ""
  annotations: {}
# A ServiceMonitor that scrapes each server as the job roster, which the alert rules expect. It needs the Prometheus
# Operator.
serviceMonitor:
  enabled: false
  # The name of a Secret whose key "token" holds a Roster token with the role read in all namespaces.
  # Required unless insecure is true.
  tokenSecret: ""
  # The scrape interval. Default: the interval that Prometheus is configured with.
  interval: ""
  labels: {}

# The persistent volume of each server.
storage:
  size: 2Gi
  className: ""
resources:
  requests:
    cpu: 500m
    memory: 1Gi
  limits:
    memory: 1Gi
# The chart adds runAsNonRoot: true if runAsUser is above 0. The pods then meet the Pod Security level restricted.
podSecurityContext:
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  # Without this, Kubernetes would make the server's private files readable by the group at each start.
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault
# The security context of the server's container. Your values are merged over the chart's defaults, which make the
# root file system read-only and drop all capabilities.
securityContext: {}
# The server does not call the Kubernetes API, and needs no ServiceAccount of its own.
serviceAccount:
  create: false
  # Default: the name of the StatefulSet if create is true, and otherwise the namespace's default ServiceAccount.
  name: ""
  # Used only if create is true.
  annotations: {}
  # Whether to mount the ServiceAccount's token into the pods.
  automount: false

# By default, the pods prefer different zones. Entries here replace that rule. Each needs only a topologyKey: the
# defaults are maxSkew: 1, whenUnsatisfiable: ScheduleAnyway, and a labelSelector for the servers.
topologySpreadConstraints: []
# By default, the pods prefer different nodes. A podAntiAffinity here replaces that rule.
affinity: {}
# These values set the pod's fields of the same names.
nodeSelector: {}
tolerations: []
priorityClassName: ""
schedulerName: ""
runtimeClassName: ""
# A pod pauses for 10 s before it stops. Allow for that, and for the settings leave-grace and shutdown-grace.
terminationGracePeriodSeconds: 30
dnsPolicy: ""
dnsConfig: {}
hostAliases: []
initContainers: []
# Sidecar containers that run beside the server.
extraContainers: []
