{{/* What several pods have in common. All pass the Pod Security Standard "restricted". */}}

{{/* (list ROOT LABELS ANNOTATIONS): a pod's metadata. The chart's own LABELS (YAML) and ANNOTATIONS (a map) prevail. */}}
{{- define "ratis-kv.podMetadata" -}}
{{- $values := (first .).Values -}}
{{- $labels := index . 1 | fromYaml -}}
{{- $tools := eq (get $labels "app.kubernetes.io/name") "ratis-kv" | ternary dict ($values.tools | default dict) -}}
labels:
  {{- merge $labels ($tools.podLabels | default dict) ($values.podLabels | default dict) | toYaml | nindent 2 }}
{{- with merge dict (last .) ($tools.podAnnotations | default dict) ($values.podAnnotations | default dict) }}
annotations:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{/* (list ROOT POD_SPEC): a suffix for the name of a Job, whose pod cannot be changed. */}}
{{- define "ratis-kv.podDigest" -}}
{{- $values := (first .).Values -}}
{{- $metadata := list $values.podLabels $values.podAnnotations ($values.tools).podLabels ($values.tools).podAnnotations -}}
{{ print (last .) (compact $metadata | empty | ternary "" (toJson $metadata)) | sha256sum | trunc 8 }}
{{- end }}

{{/* The fields of a pod, except for its affinity. */}}
{{- define "ratis-kv.podBasics" -}}
enableServiceLinks: false
securityContext:
  runAsNonRoot: true
  {{- if and .Values.userId (not (.Capabilities.APIVersions.Has "security.openshift.io/v1")) }}
  runAsUser: {{ int64 .Values.userId }}
  runAsGroup: {{ int64 .Values.userId }}
  fsGroup: {{ int64 .Values.userId }}
  {{- end }}
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault
{{- $secrets := .Values.image.pullSecrets | default list }}
{{- $global := (.Values.global).imagePullSecrets }}
{{- range kindIs "string" $global | ternary (compact (list $global)) $global }}
  {{- $secret := . }}
  {{- if kindIs "map" . }}{{ $secret = .name }}{{ end }}
  {{- $secrets = append $secrets $secret | uniq }}
{{- end }}
{{- with $secrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ quote . }}
  {{- end }}
{{- end }}
{{- with .Values.nodeSelector }}
nodeSelector:
  {{- range $label, $value := . }}
  {{- if kindIs "string" $value }}
  {{- dict $label $value | toYaml | nindent 2 }}
  {{- end }}
  {{- end }}
{{- end }}
{{- with .Values.tolerations }}
tolerations:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .Values.priorityClassName }}
priorityClassName: {{ quote . }}
{{- end }}
{{- end }}

{{/* The fields of a pod that is no member. */}}
{{- define "ratis-kv.pod" -}}
{{ include "ratis-kv.podBasics" . }}
{{- with .Values.nodeAffinity }}
affinity:
  nodeAffinity:
    {{- toYaml . | nindent 4 }}
{{- end }}
{{- end }}

{{/* (list ROOT IMAGE), where IMAGE is "" for the members' image. */}}
{{- define "ratis-kv.container" -}}
image: {{ include "ratis-kv.inRegistry" (list (first .) (last . | default (include "ratis-kv.image" (first .)))) | quote }}
imagePullPolicy: {{ (first .).Values.image.pullPolicy }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop:
      - ALL
{{- end }}

{{/*
(list PART CPU MEMORY STORAGE_REQUEST STORAGE_LIMIT CPU_LIMIT): these defaults, overridden by PART.resources. A default
yields where a request would exceed its limit, and the memory request follows its limit.
*/}}
{{- define "ratis-kv.mergedResources" -}}
{{- $given := (first . | default dict).resources | default dict -}}
{{- $requests := dict "cpu" (index . 1) "memory" (index . 2) "ephemeral-storage" (index . 3) -}}
{{- $limits := dict "memory" (index . 2) "ephemeral-storage" (index . 4) "cpu" (index . 5) -}}
{{- $names := concat (list "cpu" "memory" "ephemeral-storage") (keys ($given.requests | default dict) ($given.limits | default dict) | sortAlpha) | uniq -}}
{{- range $name := $names -}}
  {{- $givenRequest := get ($given.requests | default dict) $name -}}
  {{- $givenLimit := get ($given.limits | default dict) $name -}}
  {{- $request := $givenRequest | default (and (eq $name "memory") $givenLimit) | default (get $requests $name) -}}
  {{- $limit := $givenLimit | default (get $limits $name) -}}
  {{- if and $request $limit (gt (include "ratis-kv.number" $request | float64) (include "ratis-kv.number" $limit | float64)) -}}
    {{- if and $givenRequest $givenLimit -}}
      {{- fail (printf "resources.requests.%s is %v, which exceeds the limit of %v." $name $request $limit) -}}
    {{- else if $givenLimit }}{{ $request = $limit }}{{ else }}{{ $limit = $request }}{{ end -}}
  {{- end -}}
  {{- $_ := set $requests $name $request }}{{ $_ := set $limits $name $limit -}}
{{- end -}}
resources:
  {{- range $kind := list "requests" "limits" }}
  {{ $kind }}:
    {{- range $name := $names }}
    {{- with get (eq $kind "requests" | ternary $requests $limits) $name }}
    {{ $name }}: {{ regexMatch "i$" (toString .) | ternary . (quote .) }}
    {{- end }}
    {{- end }}
  {{- end }}
{{- end }}

{{/* A ResourceQuota that demands a CPU limit of the members demands one of every container. */}}
{{- define "ratis-kv.cpuLimit" -}}
{{ ((.Values.resources).limits).cpu | default "" }}
{{- end }}

{{/* (list ROOT PART CPU MEMORY) */}}
{{- define "ratis-kv.resources" -}}
{{ include "ratis-kv.mergedResources" (concat (rest .) (list "64Mi" "512Mi" (include "ratis-kv.cpuLimit" (first .)))) }}
{{- end }}

{{/*
Keeps members and hooks from starting beside the store that `defaults` would rename. Unlike refusals.yaml, this also
works if the chart is rendered without access to the cluster.
*/}}
{{- define "ratis-kv.formerStoreEnv" -}}
{{- if include "ratis-kv.mayBeRenamed" . }}
- name: FORMER_MEMBERS
  valueFrom:
    configMapKeyRef:
      name: {{ .Release.Name }}-members
      key: members
      optional: true
{{- end }}
{{- end }}

{{/* One malloc arena per thread would use more memory than the store. */}}
{{- define "ratis-kv.mallocEnv" -}}
- name: MALLOC_ARENA_MAX
  value: "2"
{{- end }}

{{/*
Takes .Values.archive or a worker. Overrides /app/kvctl, which suits short commands. Checksums need the optimizing
compiler.
*/}}
{{- define "ratis-kv.longRunningEnv" -}}
- name: _JAVA_OPTIONS
  value: -Xmx{{ div (mul 2 (include "ratis-kv.mebibytes" (((.resources).limits).memory | default "640Mi"))) 5 }}m -XX:TieredStopAtLevel=4
{{ include "ratis-kv.mallocEnv" . }}
{{- end }}

{{/* Converts a map of settings to variables. */}}
{{- define "ratis-kv.settingsEnv" -}}
{{- range $key, $value := . }}
- name: RATISKV_{{ $key | upper | replace "." "_" | replace "-" "_" }}
  value: {{ kindIs "string" $value | ternary $value (toJson $value) | quote }}
{{- end }}
{{- end }}

{{- define "ratis-kv.certificatesEnv" -}}
- name: KVCTL_CERTIFICATES
  value: /etc/ratis-kv/tls
{{- end }}

{{/* Without subPath, because such mounts are not updated on renewal. */}}
{{- define "ratis-kv.certificatesMount" -}}
- name: certificates
  mountPath: /etc/ratis-kv/tls
  readOnly: true
{{- end }}

{{/* (list ROOT IS_OPTIONAL). A single volume, so that its files are updated atomically. */}}
{{- define "ratis-kv.memberCertificates" -}}
{{- $ := first . -}}
- name: certificates
  projected:
    defaultMode: 0440
    sources:
      - secret:
          name: {{ include "ratis-kv.secret" (list $ "members") }}
          {{- if last . }}
          optional: true
          {{- end }}
      {{- if $.Values.security.certManager.enabled }}
      - secret:
          name: {{ include "ratis-kv.name" $ }}-clients-{{ if $.Values.security.certManager.clientIssuer }}issuer{{ else }}ca{{ end }}
          optional: true
          items:
            - key: ca.crt
              path: clients-ca.crt
      {{- end }}
{{- end }}

{{/* (list ROOT SECRET): a user's certificate, and the CA that issues the members' certificates. */}}
{{- define "ratis-kv.userCertificates" -}}
- name: certificates
  projected:
    defaultMode: 0440
    sources:
      - secret:
          name: {{ last . }}
          items:
            - key: tls.crt
              path: tls.crt
            - key: tls.key
              path: tls.key
      - secret:
          name: {{ include "ratis-kv.secret" (list (first .) "members") }}
          items:
            - key: ca.crt
              path: ca.crt
{{- end }}

{{- define "ratis-kv.tmpMount" -}}
- name: tmp
  mountPath: /tmp
{{- end }}

{{/* Takes the size. */}}
{{- define "ratis-kv.tmpVolume" -}}
- name: tmp
  emptyDir:
    sizeLimit: {{ . }}
{{- end }}

{{/* (list ROOT NAME SIZE): a volume of the members' storage class that is deleted with its pod. */}}
{{- define "ratis-kv.scratchVolume" -}}
- name: {{ index . 1 }}
  ephemeral:
    volumeClaimTemplate:
      spec:
        accessModes:
          - ReadWriteOnce
        {{- with (first .).Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests:
            storage: {{ last . }}
{{- end }}

{{/* The next four give a container access to an archive. They take .Values.archive or .Values.recovery.source. */}}
{{- define "ratis-kv.archiveEnvFrom" -}}
{{- with .secret }}
envFrom:
  - secretRef:
      name: {{ quote . }}
{{- end }}
{{- end }}

{{- define "ratis-kv.archiveEnv" -}}
{{- if .caSecret }}
- name: AWS_CA_BUNDLE
  value: /etc/ratis-kv/archive-ca/ca.crt
{{- end }}
{{- end }}

{{- define "ratis-kv.archiveMounts" -}}
{{- if .keySecret }}
- name: archive-key
  mountPath: /etc/ratis-kv/archive-key
  readOnly: true
{{- end }}
{{- if .caSecret }}
- name: archive-ca
  mountPath: /etc/ratis-kv/archive-ca
  readOnly: true
{{- end }}
{{- if .claim }}
- name: archive
  mountPath: /archive
{{- end }}
{{- end }}

{{- define "ratis-kv.archiveVolumes" -}}
{{- with .keySecret }}
- name: archive-key
  secret:
    secretName: {{ quote . }}
    defaultMode: 0440
{{- end }}
{{- with .caSecret }}
- name: archive-ca
  secret:
    secretName: {{ quote . }}
{{- end }}
{{- with .claim }}
- name: archive
  persistentVolumeClaim:
    claimName: {{ quote . }}
{{- end }}
{{- end }}

{{/* Takes a command of io.ratiskv.deploy.hook.HookMain. */}}
{{- define "ratis-kv.hookCommand" -}}
command:
  - java
  - "@/app/hook.options"
  - "@/app/class-path"
  - io.ratiskv.deploy.hook.HookMain
  {{- range splitList " " . }}
  - {{ . }}
  {{- end }}
{{- end }}

{{/* (list ROOT COMMAND): the spec of a pod that runs a command of HookMain, without its service account. */}}
{{- define "ratis-kv.hookPod" -}}
{{- $ := first . -}}
{{- $tools := $.Values.tools | default dict -}}
restartPolicy: Never
{{ include "ratis-kv.pod" $ }}
containers:
  - name: hook
    {{- include "ratis-kv.container" (list $ $.Values.rollOut.image) | nindent 4 }}
    {{- include "ratis-kv.hookCommand" (last .) | nindent 4 }}
    env:
      {{- range $name, $value := dict
          "STATEFUL_SET" (include "ratis-kv.name" $)
          "POD_NAMESPACE" $.Release.Namespace
          "CLUSTER_ID" (include "ratis-kv.clusterId" $)
          "MEMBERS" $.Values.members
          "TRANSPORT" (include "ratis-kv.transport" $)
          "RECOVERY" (include "ratis-kv.recovery" $)
          "VOLUME_MEBIBYTES" (include "ratis-kv.mebibytes" $.Values.storage.size)
          "TIMEOUT_SECONDS" (int64 $.Values.rollOut.timeoutSeconds) }}
      - name: {{ $name }}
        value: {{ quote $value }}
      {{- end }}
      {{- include "ratis-kv.mallocEnv" $ | nindent 6 }}
      {{- with include "ratis-kv.formerStoreEnv" $ }}{{ indent 6 . }}{{ end }}
      {{- with $tools.extraEnv }}{{ toYaml . | nindent 6 }}{{ end }}
    {{- include "ratis-kv.resources" (list $ $tools "100m" "256Mi") | nindent 4 }}
    {{- if or $.Values.security.enabled $tools.extraVolumeMounts }}
    volumeMounts:
      {{- if $.Values.security.enabled }}
      {{- include "ratis-kv.certificatesMount" $ | nindent 6 }}
      {{- end }}
      {{- with $tools.extraVolumeMounts }}{{ toYaml . | nindent 6 }}{{ end }}
    {{- end }}
{{- if or $.Values.security.enabled $tools.extraVolumes }}
volumes:
  {{- if $.Values.security.enabled }}
  {{- /* Before the first upgrade with security, cert-manager has not created the Secret yet. */}}
  {{- include "ratis-kv.memberCertificates" (list $ (eq (last .) "prepare")) | nindent 2 }}
  {{- end }}
  {{- with $tools.extraVolumes }}{{ toYaml . | nindent 2 }}{{ end }}
{{- end }}
{{- end }}

{{/* (list ROOT PART): the labels of a pod that the network policy RELEASE-tools selects. */}}
{{- define "ratis-kv.toolLabels" -}}
{{ include "ratis-kv.selector" . }}
ratis-kv/tool: "true"
{{- end }}
