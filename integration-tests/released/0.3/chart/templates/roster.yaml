# SPDX-FileCopyrightText: The Roster authors
# SPDX-License-Identifier: Apache-2.0
{{- $name := .Release.Name }}
{{- $scheme := ternary "HTTP" "HTTPS" .Values.insecure }}
{{- $replicas := int .Values.replicas }}
{{- if or (lt $replicas 1) (gt $replicas 9) }}
{{- fail (printf "replicas: %d (expected: 1 to 9)" $replicas) }}
{{- end }}
{{- $members := list }}
{{- range until $replicas }}
{{- $members = append $members (printf "%s-%d.%s-members:7848" $name . $name) }}
{{- end }}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
spec:
  selector:
    app: {{ $name }}
  ports:
    - name: http
      port: 8848
    - name: grpc
      port: 9848
---
# Gives each server a name that the others can find before it is ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-members
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app: {{ $name }}
  ports:
    - name: cluster
      port: 7848
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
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
spec:
  serviceName: {{ $name }}-members
  replicas: {{ $replicas }}
  # All servers start together: the first durable change needs all of them.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      app: {{ $name }}
  template:
    metadata:
      labels:
        app: {{ $name }}
    spec:
      # Kubernetes would set ROSTER_PORT to a URL, which the server would read as a setting.
      enableServiceLinks: false
      terminationGracePeriodSeconds: 30
      automountServiceAccountToken: false
      securityContext: {{ toJson .Values.podSecurityContext }}
      imagePullSecrets: {{ toJson .Values.imagePullSecrets }}
      nodeSelector: {{ toJson .Values.nodeSelector }}
      tolerations: {{ toJson .Values.tolerations }}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    app: {{ $name }}
      containers:
        - name: roster
          image: {{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
          env:
            - name: POD
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
          args:
            - --bind=0.0.0.0
            - --data-dir=/data
            - --cluster-members={{ join "," $members }}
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
            {{- range $key, $value := .Values.settings }}
            - {{ printf "--%s=%v" $key $value | quote }}
            {{- end }}
          ports:
            - containerPort: 8848
            - containerPort: 9848
            - containerPort: 7848
          readinessProbe:
            httpGet:
              path: /health/ready
              port: 8848
              scheme: {{ $scheme }}
            periodSeconds: 2
          livenessProbe:
            httpGet:
              path: /health/live
              port: 8848
              scheme: {{ $scheme }}
            initialDelaySeconds: 90
          resources: {{ toJson .Values.resources }}
          volumeMounts:
            - name: data
              mountPath: /data
            {{- if not .Values.insecure }}
            - name: users
              mountPath: /etc/roster/users
            - name: tls
              mountPath: /etc/roster/tls
      volumes:
        - name: users
          secret:
            secretName: {{ .Values.usersSecret }}
        - name: tls
          secret:
            secretName: {{ .Values.tlsSecret }}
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
