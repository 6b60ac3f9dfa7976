# SPDX-FileCopyrightText: The Roster authors
# SPDX-License-Identifier: Apache-2.0
{{- $name := include "roster.fullname" . }}
{{- $scheme := ternary "HTTP" "HTTPS" .Values.insecure }}
{{- $replicas := int .Values.replicas }}
{{- if or (lt $replicas 1) (gt $replicas 9) }}
{{- fail (printf "replicas: %d (expected: 1 to 9)" $replicas) }}
{{- end }}
{{- if not .Values.forceScaling }}
{{- include "roster.checkScaling" . }}
{{- end }}
{{- range list "secretKeysSecret" "signOnSecret" }}
{{- if and $.Values.insecure (get $.Values .) }}
{{- fail (printf "%s: %s (expected: none with insecure=true, because it needs users)" . (get $.Values .)) }}
{{- end }}
{{- end }}
{{- if not .Values.insecure }}
{{- include "roster.checkDns" . }}
{{- end }}
{{- $secrets := dict }}
{{- if not .Values.insecure }}
{{- $secrets = dict
  "users" (required "usersSecret: empty (expected: the name of a Secret, or insecure=true)" .Values.usersSecret)
  "tls" (required "tlsSecret: empty (expected: the name of a Secret, or insecure=true)" .Values.tlsSecret)
  "secret-keys" .Values.secretKeysSecret
  "sign-on" .Values.signOnSecret }}
{{- end }}
{{- $ports := include "roster.ports" . | fromJson }}
{{- $security := .Values.podSecurityContext | default dict | deepCopy }}
{{- $isRoot := eq (toString (.Values.securityContext).runAsUser) "0" }}
{{- if and (int $security.runAsUser) (not $isRoot) (not (hasKey $security "runAsNonRoot")) }}
{{- $_ := set $security "runAsNonRoot" true }}
{{- end }}
{{- $account := include "roster.serviceAccount" . | fromJson }}
{{- $servers := dict "matchLabels" (dict "app" $name) }}
{{- /* helm template prints no notes. */}}
{{- range list (include "roster.unknownValues" .) (include "roster.ignoredOverrides" .) | compact }}
# {{ . }}
{{- end }}
# Running servers reread this file. With a list in their arguments they would reject new pods, and a StatefulSet
# restarts old pods only when the new ones are ready.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-members
  labels: {{ include "roster.labels" (list .) }}
data:
  members: |
    {{- range until $replicas }}
    {{ $name }}-{{ . }}.{{ $name }}-members:{{ $ports.cluster }}
    {{- end }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
  labels: {{ include "roster.labels" (list .) }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app: {{ $name }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{ include "roster.labels" (list .) }}
spec:
  serviceName: {{ $name }}-members
  replicas: {{ $replicas }}
  # All servers start together: they need each other to form a quorum.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      app: {{ $name }}
  template:
    metadata:
      labels: {{ include "roster.labels" (list . .Values.podLabels) }}
      annotations: {{ include "roster.meshAnnotations" (list $ports.grpc .Values.podAnnotations) }}
    spec:
      enableServiceLinks: false
      {{- $seconds := .Values.terminationGracePeriodSeconds }}
      terminationGracePeriodSeconds: {{ kindIs "invalid" $seconds | ternary 30 $seconds | int }}
      {{- with $account.name }}
      serviceAccountName: {{ quote . }}
      {{- end }}
      automountServiceAccountToken: {{ $account.automount | default false }}
      securityContext: {{ toJson $security }}
      imagePullSecrets: {{ toJson .Values.imagePullSecrets }}
      nodeSelector: {{ toJson .Values.nodeSelector }}
      tolerations: {{ toJson .Values.tolerations }}
      {{- range $field := include "roster.podFields" . | fromJsonArray }}
      {{- with get $.Values $field }}
      {{ $field }}: {{ toJson . }}
      {{- end }}
      {{- end }}
      {{- $zones := dict "topologyKey" "topology.kubernetes.io/zone" }}
      topologySpreadConstraints:
        {{- range .Values.topologySpreadConstraints | default (list $zones) }}
        {{- $constraint := dict "maxSkew" 1 "whenUnsatisfiable" "ScheduleAnyway" "labelSelector" $servers }}
        {{- /* Not merge, which would add the chart's label to a selector. */}}
        {{- range $key, $value := . }}
        {{- $_ := set $constraint $key $value }}
        {{- end }}
        - {{ toJson $constraint }}
        {{- end }}
      affinity:
        {{- range $kind, $rules := .Values.affinity }}
        {{- if $rules }}
        {{ $kind }}: {{ toJson $rules }}
        {{- end }}
        {{- end }}
        {{- if not (.Values.affinity).podAntiAffinity }}
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector: {{ toJson $servers }}
        {{- end }}
      containers:
        - name: roster
          image: {{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion | include "roster.text" }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          {{- $restricted := dict
            "readOnlyRootFilesystem" true "allowPrivilegeEscalation" false "capabilities" (dict "drop" (list "ALL")) }}
          securityContext: {{ mergeOverwrite $restricted (.Values.securityContext | default dict) | toJson }}
          env:
            - name: POD
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            {{- range .Values.env }}
            - {{ toJson . }}
            {{- end }}
          {{- with .Values.envFrom }}
          envFrom: {{ toJson . }}
          {{- end }}
          {{- if .Values.maintenance }}
          # As process 1, sleep alone would ignore SIGTERM.
          command: [sh, -c, "trap exit TERM; sleep infinity & wait"]
          {{- else }}
          args:
            {{- /* A setting replaces the chart's option, since the server rejects a repeated one. */}}
            {{- range include "roster.options" . | fromYamlArray }}
            {{- if kindIs "invalid" (index ($.Values.settings | default dict) (regexFind "[a-z][a-z-]*" .)) }}
            - {{ . }}
            {{- end }}
            {{- end }}
            {{- range $key, $value := .Values.settings }}
            {{- if not (kindIs "invalid" $value) }}
            - {{ printf "--%s=%s" $key (include "roster.text" $value) | quote }}
            {{- end }}
            {{- end }}
          ports:
            - name: http
              containerPort: {{ $ports.http }}
            - name: grpc
              containerPort: {{ $ports.grpc }}
            - name: cluster
              containerPort: {{ $ports.cluster }}
            {{- with $ports.dns }}
            # Also TCP. A client-side patch cannot tell two entries with the same number apart.
            - name: dns
              containerPort: {{ . }}
              protocol: UDP
            {{- end }}
          # Not /health/ready: a restart does not help a server that waits for the other members.
          startupProbe:
            httpGet:
              path: /health/live
              port: {{ $ports.http }}
              scheme: {{ $scheme }}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 300
          readinessProbe:
            httpGet:
              path: /health/ready
              port: {{ $ports.http }}
              scheme: {{ $scheme }}
            periodSeconds: 2
            timeoutSeconds: 5
          livenessProbe:
            httpGet:
              path: /health/live
              port: {{ $ports.http }}
              scheme: {{ $scheme }}
            timeoutSeconds: 5
            failureThreshold: 6
          # Kubernetes removes the pod from the Service meanwhile, so that no client is sent back to it.
          lifecycle:
            preStop:
              exec:
                command: [sleep, "10"]
          {{- end }}
          resources: {{ toJson .Values.resources }}
          volumeMounts:
            - name: data
              mountPath: /data
            - name: members
              mountPath: /etc/roster/members
            {{- range $volume, $secret := $secrets }}
            {{- if $secret }}
            - name: {{ $volume }}
              mountPath: /etc/roster/{{ $volume }}
            {{- end }}
            {{- end }}
            {{- range .Values.extraVolumeMounts }}
            - {{ toJson . }}
            {{- end }}
        {{- range .Values.extraContainers }}
        - {{ toJson . }}
        {{- end }}
      volumes:
        - name: members
          configMap:
            name: {{ $name }}-members
        {{- range $volume, $secret := $secrets }}
        {{- if $secret }}
        - name: {{ $volume }}
          secret:
            secretName: {{ quote $secret }}
            {{- if $security.fsGroup }}
            defaultMode: 288 # 0440
            {{- end }}
        {{- end }}
        {{- end }}
        {{- range .Values.extraVolumes }}
        - {{ toJson . }}
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.storage.size }}

{{- define "roster.options" }}
{{- $name := include "roster.fullname" . }}
- --bind=0.0.0.0
- --data-dir=/data
- --cluster-members=file:/etc/roster/members/members
# Clients in other namespaces do not find the short names.
- --cluster-advertise=$(POD).{{ $name }}-members.$(NAMESPACE).svc
{{- if .Values.insecure }}
- --insecure
{{- else }}
- --users=/etc/roster/users/users.json
- --tls-cert=/etc/roster/tls/tls.crt
- --tls-key=/etc/roster/tls/tls.key
- --cluster-ca=/etc/roster/tls/ca.crt
{{- end }}
{{- if .Values.secretKeysSecret }}
- --secret-keys=/etc/roster/secret-keys/secret.keys
{{- end }}
{{- end }}
