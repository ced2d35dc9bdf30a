{{- if .Values.toolbox.enabled }}
{{- $source := .Values.recovery.source.target | empty | ternary .Values.archive .Values.recovery.source -}}
apiVersion: v1
kind: Pod
metadata:
  name: {{ include "ratis-kv.name" . }}-toolbox
  namespace: {{ quote .Release.Namespace }}
  {{- $annotations := dict "kubectl.kubernetes.io/default-container" "kvctl" }}
  {{- include "ratis-kv.podMetadata" (list . (include "ratis-kv.toolLabels" (list . "toolbox")) $annotations) | nindent 2 }}
spec:
  serviceAccountName: {{ quote .Values.toolbox.serviceAccountName }}
  automountServiceAccountToken: false
  terminationGracePeriodSeconds: 1
  {{- include "ratis-kv.pod" . | nindent 2 }}
  containers:
    - name: kvctl
      {{- include "ratis-kv.container" (list . .Values.rollOut.image) | nindent 6 }}
      {{- include "ratis-kv.hookCommand" "idle" | nindent 6 }}
      {{- include "ratis-kv.archiveEnvFrom" $source | indent 6 }}
      env:
        - name: TMPDIR
          value: /scratch
        {{- include "ratis-kv.mallocEnv" . | nindent 8 }}
        {{- include "ratis-kv.archiveEnv" $source | indent 8 }}
        {{- with (.Values.tools).extraEnv }}{{ toYaml . | nindent 8 }}{{ end }}
      {{- include "ratis-kv.resources" (list . .Values "100m" .Values.memory) | nindent 6 }}
      volumeMounts:
        {{- include "ratis-kv.toolboxMounts" . | nindent 8 }}
        {{- include "ratis-kv.archiveMounts" $source | indent 8 }}
        {{- with (.Values.tools).extraVolumeMounts }}{{ toYaml . | nindent 8 }}{{ end }}
    - name: shell
      {{- include "ratis-kv.container" (list . .Values.image.shell) | nindent 6 }}
      command: [sleep, "2147483647"]
      {{- include "ratis-kv.resources" (list . .Values.tools "10m" "256Mi") | nindent 6 }}
      volumeMounts:
        {{- include "ratis-kv.toolboxMounts" . | nindent 8 }}
  volumes:
    {{- include "ratis-kv.tmpVolume" "256Mi" | nindent 4 }}
    {{- include "ratis-kv.scratchVolume" (list . "scratch" .Values.storage.size) | nindent 4 }}
    {{- include "ratis-kv.archiveVolumes" $source | indent 4 }}
    {{- with (.Values.tools).extraVolumes }}{{ toYaml . | nindent 4 }}{{ end }}
    {{- if .Values.toolbox.backups }}
    - name: backups
      persistentVolumeClaim:
        claimName: {{ include "ratis-kv.backupClaim" . }}
    {{- end }}
{{- end }}

{{- define "ratis-kv.toolboxMounts" -}}
{{ include "ratis-kv.tmpMount" . }}
- name: scratch
  mountPath: /scratch
{{- if .Values.toolbox.backups }}
- name: backups
  mountPath: /backups
{{- end }}
{{- end }}
