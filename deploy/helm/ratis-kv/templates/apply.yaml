{{- /*
Runs `kvctl apply`. The first Job is no hook, because `--wait` runs hooks only once all pods are ready, and workers or
a parent chart's applications need their users for that. Helm does not wait for that Job, so a hook repeats the command
after the roll-out. It fails the release if the file is invalid, and undoes drift if the file has not changed.
*/}}
{{- $apply := .Values.apply | default dict }}
{{- if and $apply.file (not .Values.recovery.mode) }}
{{- $name := include "ratis-kv.name" . }}
{{- $applied := include "ratis-kv.appliedJob" . }}
{{- $tools := .Values.tools | default dict }}
{{- $file := printf "apply-%s.yaml" (toJson $apply | sha256sum | trunc 8) }}
{{- $digest := list .Values .Chart.Version .Chart.AppVersion (include "ratis-kv.pod" .) | toJson | sha256sum | trunc 8 -}}
# The entry's name depends on its content, so that a Job of earlier values soon finds no file.
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "ratis-kv.metadata" (list . "hook" "apply-file") | nindent 2 }}
data:
  {{ $file }}: {{ quote $apply.file }}
{{- $jobs := list (print "apply-" $digest) "apply" }}
{{- if $applied }}{{ $jobs = list (print (trimPrefix (print $name "-") $applied) "-apply") }}{{ end }}
{{- range $job := $jobs }}
{{- $isHook := eq $job "apply" }}
---
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "ratis-kv.metadata" (list $ "hook" $job) | nindent 2 }}
  {{- if or $isHook $applied }}
  {{- include "ratis-kv.hook" (list $ "post-install,post-upgrade,post-rollback" (ternary "PostSync" "Sync" $isHook) 1) | nindent 2 }}
  {{- end }}
spec:
  activeDeadlineSeconds: 86400
  {{- if $applied }}
  {{- include "ratis-kv.appliedJobFields" $ | nindent 2 }}
  {{- else if $isHook }}
  ttlSecondsAfterFinished: 86400
  # An attempt fails if the other Job makes the same change at the same time.
  backoffLimit: 2
  {{- else }}
  backoffLimit: 1000
  # No retry repairs an invalid file, and Argo CD would wait for all of them.
  podFailurePolicy:
    rules:
      - action: FailJob
        onExitCodes: {containerName: apply, operator: In, values: [2]}
  {{- end }}
  template:
    metadata:
      {{- include "ratis-kv.podMetadata" (list $ (include "ratis-kv.toolLabels" (list $ "hook")) dict) | nindent 6 }}
    spec:
      automountServiceAccountToken: false
      restartPolicy: {{ ternary "Never" "OnFailure" (not $applied) }}
      {{- include "ratis-kv.pod" $ | nindent 6 }}
      containers:
        - name: apply
          {{- include "ratis-kv.container" (list $ "") | nindent 10 }}
          command:
            - java
            - "@/app/kvctl"
            - apply
            - /etc/ratis-kv/apply/{{ $file }}
            - --endpoints={{ $name }}:7100
            - --timeout=2m
            {{- if $apply.prune }}
            - --prune
            {{- end }}
          env:
            {{- include "ratis-kv.mallocEnv" $ | nindent 12 }}
            {{- if $.Values.security.enabled }}
            {{- include "ratis-kv.certificatesEnv" $ | nindent 12 }}
            {{- end }}
            {{- with $tools.extraEnv }}{{ toYaml . | nindent 12 }}{{ end }}
          {{- include "ratis-kv.resources" (list $ $tools "100m" "256Mi") | nindent 10 }}
          volumeMounts:
            - name: apply-file
              mountPath: /etc/ratis-kv/apply
              readOnly: true
            {{- if $.Values.security.enabled }}
            {{- include "ratis-kv.certificatesMount" $ | nindent 12 }}
            {{- end }}
            {{- with $tools.extraVolumeMounts }}{{ toYaml . | nindent 12 }}{{ end }}
      volumes:
        - name: apply-file
          configMap:
            name: {{ $name }}-apply-file
        {{- if $.Values.security.enabled }}
        {{- include "ratis-kv.memberCertificates" (list $ false) | nindent 8 }}
        {{- end }}
        {{- with $tools.extraVolumes }}{{ toYaml . | nindent 8 }}{{ end }}
{{- end }}
{{- end }}
