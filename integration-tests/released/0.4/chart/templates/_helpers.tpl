{{- /*
SPDX-FileCopyrightText: The Roster authors
SPDX-License-Identifier: Apache-2.0
*/ -}}

{{/*
helm upgrade --reuse-values also keeps the defaults of the installed chart. So all templates must work without the
values that a released chart lacks: (.Values.service).type, not .Values.service.type.
*/}}

{{/* Labels as JSON. Argument: a list of the context and further labels. Selectors are immutable and use only app. */}}
{{- define "roster.labels" }}
{{- $root := first . }}
{{- $labels := dict
  "app" $root.Release.Name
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

{{/* Fails if the running servers cannot follow the change of replicas. helm template does not see them. */}}
{{- define "roster.checkScaling" }}
{{- $replicas := int .Values.replicas }}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace .Release.Name }}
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
