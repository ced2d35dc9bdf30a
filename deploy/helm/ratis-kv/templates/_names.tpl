{{/* Names, labels, and the facts that are derived from several values. A condition yields "true" or nothing. */}}

{{/*
Whether a subchart is named RELEASE-ALIAS: "true", "false", or nothing if the values do not say. Existing stores have
their names from `defaults`, which has no other effect.
*/}}
{{- define "ratis-kv.distinctNames" -}}
{{ if kindIs "bool" .Values.distinctNames }}{{ .Values.distinctNames }}{{ else if .Values.defaults }}{{ ne (toString .Values.defaults) "0.4" }}{{ end }}
{{- end }}

{{/* In a subchart, .Chart.Name is the alias, which may contain capitals and underscores. */}}
{{- define "ratis-kv.name" -}}
{{- if .Values.fullnameOverride -}}
{{ .Values.fullnameOverride }}
{{- else if and (not .Chart.IsRoot) (eq (include "ratis-kv.distinctNames" .) "true") -}}
{{ .Release.Name }}-{{ .Chart.Name | lower | replace "_" "-" }}
{{- else -}}
{{ .Release.Name }}
{{- end -}}
{{- end }}

{{/* Whether `defaults` alone has changed this store's name, and no other store of the release has the former one. */}}
{{- define "ratis-kv.mayBeRenamed" -}}
{{- $isExplicit := or .Values.fullnameOverride (kindIs "bool" .Values.distinctNames) -}}
{{- $isTaken := or (eq (include "ratis-kv.name" .) .Release.Name) (hasKey (.Release.ratisKvStores | default dict) .Release.Name) -}}
{{ if not (or $isExplicit $isTaken) }}true{{ end }}
{{- end }}

{{- define "ratis-kv.clusterId" -}}
{{ .Values.clusterId | default (include "ratis-kv.name" .) }}
{{- end }}

{{- define "ratis-kv.image" -}}
{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}
{{- end }}

{{/* (list ROOT IMAGE): the image, with global.imageRegistry in place of its own registry. */}}
{{- define "ratis-kv.inRegistry" -}}
{{- $registry := ((first .).Values.global).imageRegistry -}}
{{- if $registry -}}
{{ trimSuffix "/" $registry }}/{{ regexReplaceAll "^([^/]*[.:][^/]*|localhost)/" (last .) "" }}
{{- else -}}
{{ last . }}
{{- end -}}
{{- end }}

{{/* (list ROOT PART), where PART is "" for the members. Immutable in StatefulSets and Deployments. */}}
{{- define "ratis-kv.selector" -}}
app.kubernetes.io/name: {{ list "ratis-kv" (last .) | compact | join "-" }}
ratis-kv/cluster: {{ include "ratis-kv.name" (first .) | quote }}
{{- end }}

{{/* (list ROOT PART). Not for pod templates, where a new chart version alone would restart the members. */}}
{{- define "ratis-kv.labels" -}}
{{- $ := first . -}}
{{ include "ratis-kv.selector" . }}
app.kubernetes.io/instance: {{ $.Release.Name | quote }}
app.kubernetes.io/managed-by: {{ $.Release.Service }}
helm.sh/chart: {{ printf "%s-%s" $.Chart.Name $.Chart.Version | replace "+" "_" | trunc 63 | trimAll "-_." }}
{{- end }}

{{/* (list ROOT PART SUFFIX): the name, namespace and labels of an object. */}}
{{- define "ratis-kv.metadata" -}}
{{- $ := first . -}}
name: {{ list (include "ratis-kv.name" $) (last .) | compact | join "-" | quote }}
namespace: {{ $.Release.Namespace | quote }}
labels:
  {{- include "ratis-kv.labels" (initial .) | nindent 2 }}
{{- end }}

{{/* Annotations that keep Helm, Argo CD and Flux from deleting an object. */}}
{{- define "ratis-kv.keep" -}}
helm.sh/resource-policy: keep
argocd.argoproj.io/sync-options: Prune=false,Delete=false
kustomize.toolkit.fluxcd.io/prune: disabled
{{- end }}

{{/* Converts a quantity of Kubernetes to a number. */}}
{{- define "ratis-kv.number" -}}
{{- $unit := regexFind "[a-zA-Z]*$" (toString .) -}}
{{- $units := dict "" 1 "m" 0.001 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "Ki" 1024 "Mi" 1048576 "Gi" 1073741824 "Ti" 1099511627776 -}}
{{ mulf (toString . | trimSuffix $unit) (get $units $unit) }}
{{- end }}

{{/* Converts a size to MiB. */}}
{{- define "ratis-kv.mebibytes" -}}
{{ divf (include "ratis-kv.number" .) 1048576 | int64 }}
{{- end }}

{{/* Takes .Values or .Values.gateway: the memory limit, half of which is heap. */}}
{{- define "ratis-kv.memory" -}}
{{ (include "ratis-kv.mergedResources" (list . .cpu .memory "64Mi" "64Mi" "") | fromYaml).resources.limits.memory }}
{{- end }}

{{- define "ratis-kv.backupClaim" -}}
{{ .Values.backup.existingClaim | default (printf "%s-backups" (include "ratis-kv.name" .)) }}
{{- end }}

{{/* The connections that members accept: plaintext, both or tls. The chart's clients use TLS only with the last. */}}
{{- define "ratis-kv.transport" -}}
{{ if not .Values.security.enabled }}plaintext{{ else if .Values.security.acceptPlaintext }}both{{ else }}tls{{ end }}
{{- end }}

{{- define "ratis-kv.isTls" -}}
{{ if eq (include "ratis-kv.transport" .) "tls" }}true{{ end }}
{{- end }}

{{- define "ratis-kv.isStandby" -}}
{{ if eq .Values.recovery.mode "standby" }}true{{ end }}
{{- end }}

{{/*
Whether the cluster's clients run. A promotion starts the members only in its hook, which `--wait` delays until all
other objects are ready.
*/}}
{{- define "ratis-kv.hasClients" -}}
{{ if not (has .Values.recovery.mode (list "standby" "promote")) }}true{{ end }}
{{- end }}

{{- define "ratis-kv.hasGateway" -}}
{{ if and .Values.gateway.enabled (not (include "ratis-kv.isStandby" .)) }}true{{ end }}
{{- end }}

{{/* The ports of the gateways, by the name of their container. */}}
{{- define "ratis-kv.gatewayPorts" -}}
{{- if include "ratis-kv.hasGateway" . }}
gateway: {{ .Values.gateway.port }}
{{- if eq (include "ratis-kv.transport" .) "both" }}
gateway-plain: {{ .Values.gateway.plaintextPort }}
{{- end }}
{{- end }}
{{- end }}

{{/*
Identifies a recovery, so that the hooks can tell a repeated one from a new one. The value paused has no other effect,
but pods of chart 0.8 have it in their identification.
*/}}
{{- define "ratis-kv.recovery" -}}
{{- with .Values.recovery -}}
{{- if has .mode (list "" "relocate") -}}
none
{{- else if eq .mode "standby" -}}
standby
{{- else -}}
{{ .mode }}-{{ list .source.target .to .toIndex .args | toJson | sha256sum | trunc 8 }}{{ if .paused }}-paused{{ end }}
{{- end -}}
{{- end -}}
{{- end }}

{{/* (list ROOT OWNER), where OWNER is members, backup or monitoring: the Secret with the owner's certificate. */}}
{{- define "ratis-kv.secret" -}}
{{- $ := first . -}}
{{- if $.Values.security.certManager.enabled -}}
{{ without (list (include "ratis-kv.name" $) (last .) "tls") "members" | join "-" }}
{{- else -}}
{{ get $.Values.security.secrets (last .) }}
{{- end -}}
{{- end }}

{{/* The users as which the chart's own clients connect, separated by spaces. */}}
{{- define "ratis-kv.users" -}}
{{- $backup := ternary "backup" "" (or .Values.backup.enabled .Values.archive.enabled) -}}
{{ list $backup (ternary "monitoring" "" .Values.monitoring.serviceMonitor) | compact | join " " }}
{{- end }}

{{/* The name of the port at which the members or standbys serve their metrics. */}}
{{- define "ratis-kv.metricsPort" -}}
{{ if and (include "ratis-kv.isTls" .) (not (include "ratis-kv.isStandby" .)) }}metrics{{ else }}http{{ end }}
{{- end }}
