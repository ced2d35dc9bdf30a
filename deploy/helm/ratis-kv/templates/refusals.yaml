{{- /*
Refuses values that are well-formed (values.schema.json) but cannot work. What depends on the running cluster is checked
by the hook `prepare`, because a rollback and Argo CD render without access to it.
*/ -}}
{{- $problems := list }}
{{- $name := include "ratis-kv.name" . }}
{{- $values := .Values }}
{{- $security := $values.security }}
{{- $recovery := $values.recovery }}
{{- /* Every namespace has this ConfigMap, so it tells whether lookup works. */}}
{{- $isOnline := lookup "v1" "ConfigMap" .Release.Namespace "kube-root-ca.crt" }}

{{- if not (regexMatch "^[a-z]([-a-z0-9]{0,30}[a-z0-9])?$" $name) }}
  {{- $problems = append $problems (printf "%q cannot name the Services and pods. Use a release name or fullnameOverride of up to 32 lower-case letters, digits and hyphens that starts with a letter." $name) }}
{{- end }}

{{- if not (or .Chart.IsRoot $values.fullnameOverride) }}
  {{- $distinct := include "ratis-kv.distinctNames" . }}
  {{- if not $distinct }}
    {{- /* A default would rename the existing stores of one kind, and rendered manifests cannot look them up. */}}
    {{- $problems = append $problems (printf "The values of the subchart %s do not settle its name. For a new store, set distinctNames=true, which names it %s-%s. An existing store must keep the name of its StatefulSet, or it would start empty: if that is %s, set distinctNames=false." .Chart.Name .Release.Name (.Chart.Name | lower | replace "_" "-") .Release.Name) }}
  {{- else if and (eq $distinct "true") (eq $name .Release.Name) }}
    {{- /* Named templates are shared by all charts of a release, and those of the chart of 0.4 ignore the alias. */}}
    {{- $problems = append $problems (printf "The store %s would be named %s, because another chart of this release replaces its templates. Use the same version of the chart for all stores." .Chart.Name $name) }}
  {{- end }}
{{- end }}

{{- $stores := .Release.ratisKvStores | default dict }}
{{- if gt (len (get $stores $name)) 1 }}
  {{- $problems = append $problems (printf "The charts %s would all be named %s, and become one store. Give each new store distinctNames=true and an alias that no other chart of the release uses, or a fullnameOverride of its own." (get $stores $name | sortAlpha | join " and ") $name) }}
{{- end }}
{{- range list "archiver" "backup" "gateway" "gateway-metrics" "headless" "hook" "tools" "workers" }}
  {{- if hasKey $stores (print $name "-" .) }}
    {{- $problems = append $problems (printf "%s-%s is the name of a store, and of an object of the store %s. Give the new store another alias or fullnameOverride." $name . $name) }}
  {{- end }}
{{- end }}

{{- $existing := list }}
{{- range (lookup "apps/v1" "StatefulSet" .Release.Namespace "").items }}
  {{- $labels := .metadata.labels | default dict }}
  {{- if and (eq (get $labels "app.kubernetes.io/instance") $.Release.Name) (hasKey $labels "ratis-kv/cluster") }}
    {{- $existing = append $existing .metadata.name }}
  {{- end }}
{{- end }}
{{- if not (has $name $existing) }}
  {{- /* Volumes outlive an uninstallation. */}}
  {{- if and (include "ratis-kv.mayBeRenamed" .) (not (has .Release.Name $existing))
      (lookup "v1" "PersistentVolumeClaim" .Release.Namespace (printf "data-%s-0" .Release.Name))
      (not (lookup "v1" "PersistentVolumeClaim" .Release.Namespace (printf "data-%s-0" $name))) }}
    {{- $problems = append $problems (printf "The volume data-%s-0 exists, but the value of defaults names this store %s, so it would start empty. Set distinctNames=false to use the volumes, or true for a new store." .Release.Name $name) }}
  {{- end }}
  {{- range $existing }}
    {{- if not (hasKey $stores .) }}
      {{- $problems = append $problems (printf "The members of this release are named %s, and an empty cluster named %s would replace them. Set fullnameOverride=%s for the store that they belong to. To replace a store, remove it in an upgrade of its own." . $name .) }}
    {{- end }}
  {{- end }}
{{- end }}

{{- if eq (mod $values.members 2) 0 }}
  {{- $problems = append $problems (printf "members is %v. An even number tolerates no more failures than one member less; use 3 or 5." $values.members) }}
{{- else if not (has (int $values.members) (list 1 3 5)) }}
  {{- $problems = append $problems (printf "members is %v. Use 3 to tolerate one failure, 5 to tolerate two, or 1 for development." $values.members) }}
{{- else if .Release.IsInstall }}
  {{- range untilStep (int $values.members) 5 1 }}
    {{- $claim := printf "data-%s-%d" $name . }}
    {{- if lookup "v1" "PersistentVolumeClaim" $.Release.Namespace $claim }}
      {{- $problems = append $problems (printf "members is %v, but the volume %s exists. Install with members=%d, or delete the volume if its member was removed." $values.members $claim (lt . 3 | ternary 3 5)) }}
    {{- end }}
  {{- end }}
{{- end }}

{{- $memory := include "ratis-kv.memory" $values }}
{{- if lt (include "ratis-kv.mebibytes" $memory | int64) 896 }}
  {{- $problems = append $problems (printf "The memory limit is %s. A member does not start with less than 896Mi, half of which is heap." $memory) }}
{{- end }}
{{- $memory = include "ratis-kv.memory" $values.gateway }}
{{- if and $values.gateway.enabled (lt (include "ratis-kv.mebibytes" $memory | int64) 1024) }}
  {{- $problems = append $problems (printf "The gateway's memory limit is %s. A gateway needs 1Gi, half of which is heap." $memory) }}
{{- end }}

{{- range concat ($values.extraEnv | default list) ($values.gateway.extraEnv | default list) }}
  {{- if regexMatch "^(POD_NAME(SPACE)?|HEADLESS_SERVICE|CLUSTER_ID|FIRST_MEMBERS|DATA_DIRECTORY|RATISKV_(MEMBER_(ID|DATA_DIRECTORY)|CLUSTER_.*|.*_LISTEN|STORAGE_QUOTA_BYTES|SECURITY_(CERTIFICATES|ACCEPT_PLAINTEXT)|GATEWAY_MEMBER))$" .name }}
    {{- $problems = append $problems (printf "The variable %s is derived from the chart's other values; remove it from extraEnv." .name) }}
  {{- else if eq .name "MALLOC_ARENA_MAX" }}
    {{- $problems = append $problems "The chart sets MALLOC_ARENA_MAX to keep the memory within its limit; remove it from extraEnv." }}
  {{- end }}
{{- end }}
{{- range $values.extraVolumes }}
  {{- if has .name (list "data" "tmp" "certificates") }}
    {{- $problems = append $problems (printf "The members have a volume %s of their own. Use another name in extraVolumes." .name) }}
  {{- end }}
{{- end }}

{{- $needed := max 2048 (div (mul 5 (include "ratis-kv.mebibytes" $values.storage.quota)) 2) }}
{{- if lt (include "ratis-kv.mebibytes" $values.storage.size | int64) $needed }}
  {{- $problems = append $problems (printf "storage.size is %s. With snapshots and the log, a storage.quota of %s needs %dMi; enlarge the volumes or lower the quota." $values.storage.size $values.storage.quota $needed) }}
{{- end }}
{{- if and $values.backup.enabled (not $values.backup.existingClaim) }}
  {{- $needed := mul (add $values.backup.keep 2) (include "ratis-kv.mebibytes" $values.storage.quota) }}
  {{- if lt (include "ratis-kv.mebibytes" $values.backup.size | int64) $needed }}
    {{- $problems = append $problems (printf "backup.size is %s. %v backups of up to %s, a new one and its verification need %dMi; enlarge the volume or lower backup.keep." $values.backup.size $values.backup.keep $values.storage.quota $needed) }}
  {{- end }}
{{- end }}

{{- range $key := concat (keys $values.settings) (keys $values.gateway.settings) | sortAlpha }}
  {{- if regexMatch "^(member\\.(id|data-directory)|cluster\\..*|.*[.-]listen|storage\\.quota-bytes|security\\.(certificates|accept-plaintext)|gateway\\.member)$" $key }}
    {{- $problems = append $problems (printf "The setting %s is derived from the chart's other values; remove it." $key) }}
  {{- end }}
{{- end }}

{{- $hookImage := $values.rollOut.image | default (include "ratis-kv.image" .) }}
{{- if regexMatch ":v?0\\.[1-7]([.@-]|$)" $hookImage }}
  {{- $problems = append $problems (printf "The image %s cannot run the chart's hooks. Set image.tag or rollOut.image to one of release 0.8 or later." $hookImage) }}
{{- end }}
{{- if and $values.workers $values.defaults (regexMatch "^v?0\\.8([.@-]|$)" $values.image.tag) }}
  {{- $problems = append $problems "Workers of release 0.8 would lose the settings that defaults selects for them. Upgrade or roll back the chart and the image together." }}
{{- end }}
{{- range $setting, $global := dict "useGlobalRegistry" "imageRegistry" "useGlobalPullSecrets" "imagePullSecrets" }}
  {{- if eq (get $values.image $setting | toString) "false" }}
    {{- $problems = append $problems (printf "image.%s=false is not supported: global.%s applies to every pod. Remove the former, and the latter if it does not suit the store." $setting $global) }}
  {{- end }}
{{- end }}

{{- if $security.enabled }}
  {{- $owners := list "members" }}
  {{- if include "ratis-kv.isTls" . }}
    {{- $owners = concat $owners (include "ratis-kv.users" . | splitList " " | compact) }}
    {{- range $worker, $its := $values.workers }}
      {{- if not $its.certificateSecret }}
        {{- $problems = append $problems (printf "workers.%s.certificateSecret is not set, but a secured cluster refuses a worker without a certificate." $worker) }}
      {{- end }}
    {{- end }}
  {{- else if and $values.gateway.enabled (eq (int $values.gateway.port) (int $values.gateway.plaintextPort)) }}
    {{- $problems = append $problems (printf "A gateway serves either TLS or plaintext, so gateway.port would cut off the present clients of port %v. Set gateway.port to a new port for TLS, such as 2479." $values.gateway.plaintextPort) }}
  {{- end }}
  {{- range $owner := $security.certManager.enabled | ternary list $owners }}
    {{- $secret := get $security.secrets $owner }}
    {{- if not $secret }}
      {{- $problems = append $problems (printf "security.enabled needs certificates. Set security.certManager.enabled, or name a Secret in security.secrets.%s." $owner) }}
    {{- else if and $isOnline (not (lookup "v1" "Secret" $.Release.Namespace $secret)) }}
      {{- $problems = append $problems (printf "The Secret %s, which security.secrets.%s names, does not exist in the namespace %s." $secret $owner $.Release.Namespace) }}
    {{- end }}
  {{- end }}
  {{- if and $security.certManager.enabled (values $security.secrets | compact) }}
    {{- $problems = append $problems "Set either security.certManager.enabled or security.secrets, not both." }}
  {{- end }}
{{- else if or $security.certManager.enabled $security.acceptPlaintext (values $security.secrets | compact) }}
  {{- $problems = append $problems "security has certificates or acceptPlaintext, but the cluster would be open to everyone. Set security.enabled." }}
{{- end }}

{{- $apply := $values.apply | default dict }}
{{- $declared := $apply.file | default "{}" | fromYaml }}
{{- with $declared.Error }}
  {{- $problems = append $problems (printf "apply.file must be the text of a YAML file, as from --set-file: %s" .) }}
{{- end }}
{{- if and $apply.prune (not $apply.file) }}
  {{- $problems = append $problems "apply.prune has no effect without apply.file." }}
{{- end }}
{{- if and (or $security.serviceAccountLogin $apply.prune $declared.users $declared.roles) (not $security.enabled) }}
  {{- $problems = append $problems "security.serviceAccountLogin, apply.prune, and users and roles in apply.file need security.enabled." }}
{{- end }}
{{- range $user := and $security.createUsers (include "ratis-kv.users" .) | default "" | splitList " " | compact }}
  {{- range $section, $needed := dict "users" $user "roles" (eq $user "backup" | ternary "backup" "observe") }}
    {{- $entries := get $declared $section }}
    {{- if and (kindIs "map" $entries) (hasKey $entries $user) (not (contains (quote $needed) (get $entries $user | toJson))) }}
      {{- $problems = append $problems (printf "%s.%s in apply.file belongs to the chart, and would lose %s. Use another name." $section $user $needed) }}
    {{- end }}
  {{- end }}
{{- end }}

{{- with $security.certManager }}
  {{- if and (or .dnsNames .ipAddresses .users .clientIssuer) (not .enabled) }}
    {{- $problems = append $problems "security.certManager.dnsNames, ipAddresses, users and clientIssuer need security.certManager.enabled. Without cert-manager, use `kvctl cert issue`." }}
  {{- end }}
{{- end }}

{{- $archives := dict }}
{{- if $values.archive.enabled }}{{ $_ := set $archives "archive" $values.archive }}{{ end }}
{{- if include "ratis-kv.readsArchive" . }}{{ $_ := set $archives "recovery.source" $recovery.source }}{{ end }}
{{- range $key, $archive := $archives }}
  {{- if not (or (hasPrefix "s3://" $archive.target) (and $archive.claim (hasPrefix "/archive/" $archive.target))) }}
    {{- $problems = append $problems (printf "%s.target must be s3://BUCKET/PREFIX, or a path below /archive/ together with %s.claim." $key $key) }}
  {{- end }}
{{- end }}
{{- if and (eq (len $archives) 2) (include "ratis-kv.hasClients" .) (eq $values.archive.target $recovery.source.target) }}
  {{- $problems = append $problems "archive.target is the archive that is being restored. A restored cluster needs a new target." }}
{{- end }}

{{- if has $recovery.mode (list "restore" "upload" "promote") }}
  {{- if not $values.clusterId }}
    {{- $problems = append $problems (printf "recovery.mode=%s creates a new cluster. Set clusterId to a name that has never been used, and keep it afterwards." $recovery.mode) }}
  {{- end }}
  {{- if and .Release.IsInstall (ne $recovery.mode "promote") }}
    {{- range until 5 }}
      {{- $claim := printf "data-%s-%d" $name . }}
      {{- if lookup "v1" "PersistentVolumeClaim" $.Release.Namespace $claim }}
        {{- $problems = append $problems (printf "The volume %s exists, and a restore overwrites no data. Use another release name or namespace, or delete the volume." $claim) }}
      {{- end }}
    {{- end }}
  {{- end }}
{{- end }}
{{- if and (or $recovery.to $recovery.toIndex) (not (has $recovery.mode (list "restore" "promote"))) }}
  {{- $problems = append $problems "recovery.to and recovery.toIndex have an effect only with recovery.mode=restore or promote." }}
{{- end }}
{{- if and .Release.IsInstall (or $recovery.source.target $recovery.args) (not $recovery.mode) (not $values.toolbox.enabled) }}
  {{- $problems = append $problems "recovery.source and recovery.args have no effect without recovery.mode, and the cluster would start empty." }}
{{- end }}
{{- if and $recovery.to $recovery.toIndex }}
  {{- $problems = append $problems "Set either recovery.to or recovery.toIndex, not both." }}
{{- end }}

{{- with $problems }}
  {{- fail (print "\n- " (join "\n- " .)) }}
{{- end }}
