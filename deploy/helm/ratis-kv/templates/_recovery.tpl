{{/* The parts of a member's pod that recovery.mode adds. */}}

{{/* The arguments of kvctl. With --keep-own, it does nothing if the member has its data, so a pod can restart. */}}
{{- define "ratis-kv.recoveryArgs" -}}
{{- $recovery := .Values.recovery -}}
{{- $source := $recovery.source.target -}}
{{- $args := get (dict
    "restore" (list "snapshot" "restore" $source)
    "upload" (list "snapshot" "restore" "/upload/restore.backup")
    "standby" (list "standby" "run" $source "--metrics=0.0.0.0:7300")
    "promote" (list "standby" "promote" $source)
    "relocate" (list "member" "relocate")) $recovery.mode -}}
{{- $args = append $args "--data-dir=/data/member" -}}
{{- if eq $recovery.mode "relocate" -}}
  {{- $name := include "ratis-kv.name" . -}}
  {{- $peers := list -}}
  {{- range until (int .Values.members) -}}
    {{- $host := printf "%s-%d.%s-headless.%s.svc" $name . $name $.Release.Namespace -}}
    {{- $peers = append $peers (printf "%s-%d=%s:7200/%s:7100" $name . $host $host) -}}
  {{- end -}}
  {{- $args = append $args (print "--peers=" (join "," $peers)) -}}
{{- else -}}
  {{- $args = append $args (printf "--heap=%dm" (div (include "ratis-kv.mebibytes" (include "ratis-kv.memory" .Values)) 2)) -}}
{{- end -}}
{{- if has $recovery.mode (list "restore" "upload" "promote") -}}
  {{- $args = concat $args (list "--member=$(POD_NAME)" (print "--new-cluster-id=" .Values.clusterId) "--keep-own") -}}
  {{- /* An image of 0.8 pauses only with this option. */ -}}
  {{- $args = append $args "--paused" -}}
{{- end -}}
{{- if and (include "ratis-kv.readsArchive" .) $recovery.source.keySecret -}}
  {{- $args = append $args "--key-file=/etc/ratis-kv/archive-key/archive.key" -}}
{{- end -}}
{{- with $recovery.to }}{{ $args = append $args (print "--to=" .) }}{{ end -}}
{{- with $recovery.toIndex }}{{ $args = append $args (printf "--to-index=%d" (int64 .)) }}{{ end -}}
{{ concat $args $recovery.args | toYaml }}
{{- end }}

{{- define "ratis-kv.readsArchive" -}}
{{ if has .Values.recovery.mode (list "restore" "standby" "promote") }}true{{ end }}
{{- end }}

{{/* The container that runs kvctl, without its name. */}}
{{- define "ratis-kv.recoveryContainer" -}}
{{- $source := include "ratis-kv.readsArchive" . | empty | ternary dict .Values.recovery.source -}}
{{ include "ratis-kv.container" (list . "") }}
command:
  - java
  - "@/app/kvctl"
  {{- include "ratis-kv.recoveryArgs" . | nindent 2 }}
{{- include "ratis-kv.archiveEnvFrom" $source }}
env:
  - name: POD_NAME
    valueFrom:
      fieldRef:
        fieldPath: metadata.name
  {{- include "ratis-kv.mallocEnv" . | nindent 2 }}
  {{- include "ratis-kv.archiveEnv" $source | indent 2 }}
  {{- with .Values.extraEnv }}{{ toYaml . | nindent 2 }}{{ end }}
{{ include "ratis-kv.resources" (list . .Values .Values.cpu .Values.memory) }}
volumeMounts:
  - name: data
    mountPath: /data
  {{- include "ratis-kv.tmpMount" . | nindent 2 }}
  {{- include "ratis-kv.archiveMounts" $source | indent 2 }}
  {{- if eq .Values.recovery.mode "upload" }}
  - name: upload
    mountPath: /upload
  {{- end }}
  {{- with .Values.extraVolumeMounts }}{{ toYaml . | nindent 2 }}{{ end }}
{{- end }}

{{/* Waits for the file. A member that has its data needs none, but kvctl requires that it exists. */}}
{{- define "ratis-kv.uploadContainer" -}}
{{ include "ratis-kv.container" (list . .Values.image.shell) }}
command:
  - sh
  - -c
  - |
    trap 'exit 1' TERM
    [ ! -e /data/member/member.properties ] || exec touch /upload/restore.backup
    echo "waiting for /upload/restore.backup and /upload/done"
    until [ -e /upload/done ]; do sleep 1; done
    # Lets the command that created the file end first.
    sleep 2
{{ include "ratis-kv.resources" (list . .Values.tools "10m" "256Mi") }}
volumeMounts:
  - name: data
    mountPath: /data
    readOnly: true
  - name: upload
    mountPath: /upload
{{- end }}
