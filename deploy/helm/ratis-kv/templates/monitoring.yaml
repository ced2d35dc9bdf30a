{{- /* (dict root part suffix port isTls service) */}}
{{- define "ratis-kv.serviceMonitor" -}}
{{- $name := include "ratis-kv.name" .root -}}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  {{- include "ratis-kv.metadata" (list .root .part .suffix) | nindent 2 }}
    {{- with .root.Values.monitoring.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  selector:
    matchLabels:
      {{- include "ratis-kv.selector" (list .root .part) | nindent 6 }}
      {{- with .service }}
      ratis-kv/service: {{ . }}
      {{- end }}
  endpoints:
    - port: {{ .port }}
      path: /metrics
      interval: 15s
      # The alerts tell clusters apart by their job, which by default lacks the namespace.
      relabelings:
        - action: replace
          targetLabel: job
          replacement: {{ .root.Release.Namespace }}/{{ list $name .suffix | compact | join "-" }}
      {{- if .isTls }}
      {{- $user := include "ratis-kv.secret" (list .root "monitoring") }}
      scheme: https
      tlsConfig:
        # Prometheus connects to pods by IP address, so it verifies this name of the members' certificate.
        serverName: {{ quote $name }}
        ca:
          secret:
            name: {{ include "ratis-kv.secret" (list .root "members") }}
            key: ca.crt
        cert:
          secret:
            name: {{ $user }}
            key: tls.crt
        keySecret:
          name: {{ $user }}
          key: tls.key
      {{- end }}
{{- end }}

{{- if .Values.monitoring.serviceMonitor }}
{{- $port := include "ratis-kv.metricsPort" . -}}
{{ include "ratis-kv.serviceMonitor" (dict "root" . "part" "" "suffix" "" "service" "members" "port" $port "isTls" (eq $port "metrics")) }}
{{- if include "ratis-kv.hasGateway" . }}
{{- $port := eq (include "ratis-kv.transport" .) "both" | ternary "gateway-plain" "gateway" }}
---
{{ include "ratis-kv.serviceMonitor" (dict "root" . "part" "" "suffix" "gateway" "service" "gateways" "port" $port "isTls" (include "ratis-kv.isTls" .)) }}
{{- end }}
{{- if .Values.archive.enabled }}
---
{{ include "ratis-kv.serviceMonitor" (dict "root" . "part" "archiver" "suffix" "archiver" "port" "http") }}
{{- end }}
{{- if .Values.workers }}
---
{{ include "ratis-kv.serviceMonitor" (dict "root" . "part" "worker" "suffix" "workers" "port" "http") }}
{{- end }}
{{- end }}
{{- if .Values.monitoring.rules }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  {{- include "ratis-kv.metadata" (list . "" "") | nindent 2 }}
    {{- with .Values.monitoring.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  {{- (.Files.Get "files/alerts.yaml" | fromYaml).spec | required "files/alerts.yaml has no rules" | toYaml | nindent 2 }}
{{- end }}
{{- if and .Values.backup.enabled (or .Values.monitoring.rules .Values.monitoring.serviceMonitor) }}
{{- $job := printf "%s-backup" (include "ratis-kv.name" .) }}
{{- $selector := printf "{namespace=%q, cronjob=%q}" .Release.Namespace $job }}
---
# The CronJob exports no metrics, so RatisKvBackupTooOld needs a first success. This rule needs kube-state-metrics.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  {{- include "ratis-kv.metadata" (list . "backup" "backup") | nindent 2 }}
    {{- with .Values.monitoring.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  groups:
    - name: ratis-kv-backup-job
      rules:
        - alert: RatisKvBackupJobFails
          expr: |
            max(kube_cronjob_status_last_schedule_time{{ $selector }})
            > (max(kube_cronjob_status_last_successful_time{{ $selector }}) or vector(0))
          # The condition also holds while a job starts and runs.
          for: {{ add .Values.backup.timeoutSeconds 900 }}s
          labels:
            severity: warning
            namespace: {{ quote .Release.Namespace }}
            cronjob: {{ $job }}
          annotations:
            summary: The last job of {{ .Release.Namespace }}/{{ $job }} has made no backup. Its log says why.
            runbook_url: docs/operate/kubernetes.md#backup-and-restore
{{- end }}
