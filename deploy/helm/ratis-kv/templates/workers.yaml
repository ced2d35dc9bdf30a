{{- /* Workers change other systems, which must be reconnected to a recovered cluster first. */}}
{{- if not .Values.recovery.mode }}
{{- $isTls := include "ratis-kv.isTls" . }}
{{- range $name, $worker := .Values.workers }}
{{- $suffix := print "worker-" $name }}
{{- $metadata := include "ratis-kv.metadata" (list $ "worker" $suffix) }}
{{- $selector := printf "%s\nratis-kv/worker: %q" (include "ratis-kv.toolLabels" (list $ "worker")) $name }}
{{- with $worker.files }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  {{- $metadata | nindent 2 }}
data:
  {{- toYaml . | nindent 2 }}
{{- end }}
---
# Table sync, links and the bridge allow several processes, so a rolling update is safe.
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- $metadata | nindent 2 }}
spec:
  replicas: {{ hasKey $worker "replicas" | ternary $worker.replicas 1 }}
  # A worker is ready before it has connected. One that exits because it is refused must not replace a working one.
  minReadySeconds: 30
  selector:
    matchLabels:
      {{- $selector | nindent 6 }}
  template:
    metadata:
      {{- /* The annotation restarts the worker when a file changes. */}}
      {{- include "ratis-kv.podMetadata" (list $ $selector (dict "ratis-kv/files" (toJson $worker.files | sha256sum))) | nindent 6 }}
    spec:
      automountServiceAccountToken: false
      {{- include "ratis-kv.pod" $ | nindent 6 }}
      containers:
        - name: worker
          {{- include "ratis-kv.container" (list $ "") | nindent 10 }}
          command:
            {{- concat (list "java" "@/app/kvctl") $worker.args (list "--metrics=0.0.0.0:7300") | toYaml | nindent 12 }}
          {{- with $worker.envSecret }}
          envFrom:
            - secretRef:
                name: {{ quote . }}
          {{- end }}
          env:
            - name: KVCTL_ENDPOINTS
              value: {{ include "ratis-kv.name" $ }}:7100
            {{- include "ratis-kv.longRunningEnv" $worker | nindent 12 }}
            {{- if $isTls }}
            {{- include "ratis-kv.certificatesEnv" $ | nindent 12 }}
            {{- end }}
            {{- with $worker.extraEnv }}{{ toYaml . | nindent 12 }}{{ end }}
          ports:
            - name: http
              containerPort: 7300
          readinessProbe:
            httpGet:
              path: /metrics
              port: http
            timeoutSeconds: 5
          {{- include "ratis-kv.resources" (list $ $worker ($worker.cpu | default "100m") ($worker.memory | default "640Mi")) | nindent 10 }}
          volumeMounts:
            {{- include "ratis-kv.tmpMount" $ | nindent 12 }}
            {{- if $worker.files }}
            - name: config
              mountPath: /config
              readOnly: true
            {{- end }}
            {{- range $index, $secret := $worker.secrets }}
            - name: secret-{{ $index }}
              mountPath: /secrets/{{ $secret }}
              readOnly: true
            {{- end }}
            {{- if $isTls }}
            {{- include "ratis-kv.certificatesMount" $ | nindent 12 }}
            {{- end }}
            {{- with $worker.extraVolumeMounts }}{{ toYaml . | nindent 12 }}{{ end }}
      volumes:
        {{- include "ratis-kv.tmpVolume" "256Mi" | nindent 8 }}
        {{- if $worker.files }}
        - name: config
          configMap:
            name: {{ include "ratis-kv.name" $ }}-{{ $suffix }}
        {{- end }}
        {{- range $index, $secret := $worker.secrets }}
        - name: secret-{{ $index }}
          secret:
            secretName: {{ quote $secret }}
            defaultMode: 0440
        {{- end }}
        {{- if $isTls }}
        {{- include "ratis-kv.userCertificates" (list $ $worker.certificateSecret) | nindent 8 }}
        {{- end }}
        {{- with $worker.extraVolumes }}{{ toYaml . | nindent 8 }}{{ end }}
{{- end }}
{{- if .Values.workers }}
---
# Lets Prometheus find the workers.
apiVersion: v1
kind: Service
metadata:
  {{- include "ratis-kv.metadata" (list . "worker" "workers") | nindent 2 }}
spec:
  clusterIP: None
  selector:
    {{- include "ratis-kv.selector" (list . "worker") | nindent 4 }}
  ports:
    - name: http
      port: 7300
      targetPort: http
{{- end }}
{{- end }}
