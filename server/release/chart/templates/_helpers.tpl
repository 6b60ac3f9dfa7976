{{- /*
SPDX-FileCopyrightText: The Roster authors
SPDX-License-Identifier: Apache-2.0
*/ -}}

{{/*
helm upgrade --reuse-values also keeps the defaults of the installed chart. So all templates must work without the
values that a released chart lacks: (.Values.service).type, not .Values.service.type.
*/}}

{{/* The name that the values ask for. */}}
{{- define "roster.requestedName" }}
{{- $suffix := .Values.nameOverride | default "" }}
{{- if .Values.fullnameOverride }}{{ .Values.fullnameOverride }}
{{- else if contains $suffix .Release.Name }}{{ .Release.Name }}
{{- else }}{{ .Release.Name }}-{{ $suffix }}
{{- end }}
{{- end }}

{{/* The name of this release's StatefulSet, or nothing. A parent chart may have other StatefulSets. */}}
{{- define "roster.installedName" }}
{{- $name := "" }}
{{- range (lookup "apps/v1" "StatefulSet" .Release.Namespace "").items }}
{{- if and
  (eq (dig "annotations" "meta.helm.sh/release-name" "" .metadata) $.Release.Name)
  (eq (dig "labels" "app.kubernetes.io/name" $.Chart.Name .metadata) $.Chart.Name)
  (eq (toString .spec.serviceName) (print .metadata.name "-members")) }}
{{- $name = .metadata.name }}
{{- end }}
{{- end }}
{{- $name }}
{{- end }}

{{/*
A warning if the overrides are ignored, or nothing. Without access to the cluster, as in helm template, a new release
looks like one that is installed under another name. Only then does lookup return nothing instead of an empty list.
*/}}
{{- define "roster.ignoredOverrides" }}
{{- if and (ne (include "roster.requestedName" .) .Release.Name) (not .Values.offlineNameOverrides) }}
{{- if not (lookup "apps/v1" "StatefulSet" .Release.Namespace "") -}}
WARNING: Without access to the cluster, the name overrides need offlineNameOverrides=true. Renamed servers get empty volumes.
{{- end }}
{{- end }}
{{- end }}

{{/*
The name of the objects. An installed release keeps its name, because a renamed StatefulSet gets empty volumes, and
because released charts ignored the overrides.
*/}}
{{- define "roster.fullname" }}
{{- $name := include "roster.requestedName" . }}
{{- if include "roster.ignoredOverrides" . }}
{{- $name = .Release.Name }}
{{- else if .Release.IsUpgrade }}
{{- /* An upgrade without overrides needs no permission to list StatefulSets. */}}
{{- $serviceName := lookup "apps/v1" "StatefulSet" .Release.Namespace .Release.Name | dig "spec" "serviceName" "" }}
{{- if or (ne $name .Release.Name) (ne $serviceName (print $name "-members")) }}
{{- $name = include "roster.installedName" . | default $name }}
{{- end }}
{{- end }}
{{- /* Kubernetes appends 11 characters for a label of the pods, which may have 63. */}}
{{- if not (or (eq $name .Release.Name) (regexMatch "^[a-z]([-a-z0-9]{0,50}[a-z0-9])?$" $name)) }}
{{- fail (printf "nameOverride or fullnameOverride: %s (expected: a lowercase DNS label of up to 52 characters)" $name) }}
{{- end }}
{{- $name }}
{{- end }}

{{/* Labels as JSON. Argument: a list of the context and further labels. Selectors are immutable and use only app. */}}
{{- define "roster.labels" }}
{{- $root := first . }}
{{- $labels := dict
  "app" (include "roster.fullname" $root)
  "app.kubernetes.io/name" $root.Chart.Name
  "app.kubernetes.io/instance" $root.Release.Name
  "app.kubernetes.io/version" ($root.Chart.AppVersion | replace "+" "_")
  "app.kubernetes.io/managed-by" $root.Release.Service
  "helm.sh/chart" (printf "%s-%s" $root.Chart.Name $root.Chart.Version | replace "+" "_") }}
{{- range append (rest .) $root.Values.commonLabels | compact }}
{{- $labels = merge $labels . }}
{{- end }}
{{- toJson $labels }}
{{- end }}

{{/* A value as an option takes it. Helm reads the numbers of a file as floats, and would print 5e+08. */}}
{{- define "roster.text" }}
{{- if kindIs "float64" . }}{{ toJson . }}
{{- else if kindIs "slice" . }}{{ join "," . }}
{{- else }}{{ . }}
{{- end }}
{{- end }}

{{/* The ports of a server as JSON. dns is 0 without a fixed DNS port. */}}
{{- define "roster.ports" }}
{{- $settings := .Values.settings | default dict }}
{{- $http := get $settings "port" | int | default 8848 }}
{{- dict
  "http" $http
  "grpc" (get $settings "grpc-port" | int | default (add $http 1000))
  "cluster" (get $settings "cluster-port" | int | default (sub $http 1000))
  "dns" (get $settings "dns-port" | int) | toJson }}
{{- end }}

{{/* Takes a port and the user's annotations, which win. Linkerd ignores appProtocol, and needs the port named instead. */}}
{{- define "roster.meshAnnotations" }}
{{- $all := dict "config.linkerd.io/opaque-ports" (index . 0 | int | toString) }}
{{- range $key, $value := index . 1 }}
{{- $_ := set $all $key $value }}
{{- end }}
{{- toJson $all }}
{{- end }}

{{/* Fails if the running servers cannot follow the change of replicas. helm template does not see them. */}}
{{- define "roster.checkScaling" }}
{{- $replicas := int .Values.replicas }}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace (include "roster.fullname" .) }}
{{- $running := int .spec.replicas }}
{{- /* Kubernetes stops all surplus pods at once, and the rest must be a quorum of at most five voters. */}}
{{- $least := sub $running (min 2 (div (sub $running 1) 2)) }}
{{- if lt $replicas $least }}
{{- fail (printf "replicas: %d (expected: at least %d, so that the %d servers keep their quorum; or forceScaling=true)"
  $replicas $least $running) }}
{{- end }}
{{- $readsFile := toJson .spec.template.spec.containers | contains "--cluster-members=file:" }}
{{- if and (gt $replicas $running) (gt $running 0) (not $readsFile) }}
{{- fail (printf "replicas: %d (expected: %d until the pods run this chart; upgrade first, then scale)"
  $replicas $running) }}
{{- end }}
{{- end }}
{{- end }}

{{/* Fails if a server with users would exit because DNS is on and no setting names its namespaces. */}}
{{- define "roster.checkDns" }}
{{- $given := dict }}
{{- range .Values.env }}
{{- if and (hasPrefix "ROSTER_" .name) (or .value .valueFrom) }}
{{- $_ := set $given (trimPrefix "ROSTER_" .name | lower | replace "_" "-") true }}
{{- end }}
{{- end }}
{{- range $key, $value := .Values.settings }}
{{- if not (kindIs "invalid" $value) }}
{{- $_ := set $given $key (ne (include "roster.text" $value) "") }}
{{- end }}
{{- end }}
{{- if and (get $given "dns-port") (not (get $given "dns-namespaces")) (not (get $given "dns-hidden-namespaces")) }}
{{- fail "settings.dns-namespaces: empty (expected: the namespaces that DNS shows without a login, or * for all)" }}
{{- end }}
{{- end }}

{{/* The value serviceAccount as JSON, with the default for its name. A string is the name. */}}
{{- define "roster.serviceAccount" }}
{{- $account := .Values.serviceAccount | default dict | deepCopy }}
{{- if kindIs "string" $account }}
{{- $account = dict "name" $account }}
{{- end }}
{{- if $account.create }}
{{- $_ := set $account "name" ($account.name | default (include "roster.fullname" .)) }}
{{- end }}
{{- toJson $account }}
{{- end }}

{{/*
A warning about the values that have no effect, or nothing. The schema must accept them, because released charts did.
Templates can read neither the schema nor values.yaml, so the names are listed here. Helm adds global for a subchart.
*/}}
{{- define "roster.unknownValues" }}
{{- $known := list
  "replicas" "forceScaling" "image" "imagePullSecrets" "insecure" "usersSecret" "tlsSecret" "secretKeysSecret"
  "signOnSecret" "settings" "env" "envFrom" "extraVolumes" "extraVolumeMounts" "commonLabels" "podLabels"
  "podAnnotations" "service" "ingress" "serviceMonitor" "storage" "resources" "podSecurityContext" "securityContext"
  "serviceAccount" "topologySpreadConstraints" "affinity" "terminationGracePeriodSeconds" "extraContainers"
  "nodeSelector" "tolerations" "nameOverride" "fullnameOverride" "offlineNameOverrides" "maintenance" "global" }}
{{- $known = concat $known (include "roster.podFields" . | fromJsonArray) }}
{{- $unknown := list }}
{{- range $key, $_ := .Values }}
{{- if not (has $key $known) }}
{{- $unknown = append $unknown $key }}
{{- end }}
{{- end }}
{{- $groups := dict
  "image" (list "repository" "tag" "pullPolicy")
  "storage" (list "size" "className")
  "serviceAccount" (list "create" "name" "annotations" "automount") }}
{{- range $group, $keys := $groups }}
{{- if kindIs "map" (get $.Values $group) }}
{{- range $key, $_ := get $.Values $group }}
{{- if not (has $key $keys) }}
{{- $unknown = append $unknown (printf "%s.%s" $group $key) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- with $unknown -}}
WARNING: unknown values have no effect: {{ sortAlpha . | toJson }}. helm show values lists the known ones.
{{- end }}
{{- end }}

{{/* The values that become the pod's field of the same name if they are set, as JSON. */}}
{{- define "roster.podFields" }}
{{- list "priorityClassName" "schedulerName" "runtimeClassName" "dnsPolicy" "dnsConfig" "hostAliases" "initContainers"
  | toJson }}
{{- end }}
