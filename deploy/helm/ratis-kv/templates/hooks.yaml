{{- /*
The two hooks, and their permissions, which exist only while a hook runs. Each event recreates the service account, and
so stops a hook that an earlier, abandoned operation has left running.

Argo CD runs the roll-out during the sync rather than after it: it would otherwise wait for new members to be ready,
which they are only after the roll-out has added them.

To kubectl, hooks are ordinary objects that appear together with the others. One Job then does the work of both. It
is no hook to Helm, so that `--no-hooks` does not omit it.
*/}}
{{- $name := include "ratis-kv.name" . }}
{{- $applied := include "ratis-kv.appliedJob" . }}

{{- /*
The name of the Job for manifests that are applied without hooks, or nothing if hooks run. Helm and Argo CD know the
kinds of the cluster, and `helm template` does not. A Job cannot be changed, so its name depends on the values.
*/}}
{{- define "ratis-kv.appliedJob" -}}
{{- $mode := .Values.rollOut.mode | default (.Capabilities.APIVersions.Has "apps/v1/StatefulSet" | ternary "hooks" "apply") -}}
{{- if eq $mode "apply" -}}
{{- $content := list .Values .Chart.Version (include "ratis-kv.hookPod" (list . "roll-out-applied")) -}}
{{ include "ratis-kv.name" . }}-roll-out-{{ toJson $content | sha256sum | trunc 8 }}
{{- end -}}
{{- end }}

{{- /* For every Job of such manifests, in which Kustomize can also change the pod without changing the name. */}}
{{- define "ratis-kv.appliedJobFields" -}}
# Is deleted when it ends, so that the next apply creates it anew.
ttlSecondsAfterFinished: 0
# A failed Job would be deleted too, so it keeps trying.
backoffLimit: 1000
{{- end }}

{{- /* (list ROOT EVENTS ARGO_PHASE WEIGHT) */}}
{{- define "ratis-kv.hook" -}}
annotations:
  {{- if not (include "ratis-kv.appliedJob" (first .)) }}
  helm.sh/hook: {{ index . 1 }}
  helm.sh/hook-weight: {{ last . | quote }}
  helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
  helm.sh/hook-output-log-policy: hook-failed
  {{- end }}
  argocd.argoproj.io/hook: {{ index . 2 }}
{{- end }}

{{- /* (list ROOT COMMAND DEADLINE_SECONDS) */}}
{{- define "ratis-kv.hookJob" -}}
{{- $ := first . -}}
{{- $annotations := dict -}}
spec:
  activeDeadlineSeconds: {{ last . }}
  {{- if include "ratis-kv.appliedJob" $ }}
  {{- include "ratis-kv.appliedJobFields" $ | nindent 2 }}
  {{- else }}
  {{- /* If this hook is applied as an ordinary Job, Kubernetes refuses the next change, and quotes this text. */}}
  {{- $digest := toJson $.Values | sha256sum | trunc 8 }}
  {{- $_ := set $annotations "ratis-kv/values" (print $digest " (for kubectl apply, render with rollOut.mode=apply)") }}
  ttlSecondsAfterFinished: 86400
  backoffLimit: 0
  {{- end }}
  # Continues in a new pod after a node drain.
  podFailurePolicy:
    rules:
      - action: Ignore
        onPodConditions:
          - type: DisruptionTarget
            status: "True"
  template:
    metadata:
      {{- include "ratis-kv.podMetadata" (list $ (include "ratis-kv.toolLabels" (list $ "hook")) $annotations) | nindent 6 }}
    spec:
      serviceAccountName: {{ include "ratis-kv.name" $ }}-hook
      {{- include "ratis-kv.hookPod" (initial .) | nindent 6 }}
{{- end }}

{{- $always := list . "pre-upgrade,pre-rollback,post-install,post-upgrade,post-rollback" "PreSync" -1 -}}
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "ratis-kv.metadata" (list . "hook" "hook") | nindent 2 }}
  {{- include "ratis-kv.hook" $always | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- include "ratis-kv.metadata" (list . "hook" "hook") | nindent 2 }}
  {{- include "ratis-kv.hook" $always | nindent 2 }}
{{- $pods := list }}
{{- range until 5 }}{{ $pods = append $pods (printf "%s-%d" $name .) }}{{ end }}
rules:
  - apiGroups: [apps]
    resources: [statefulsets]
    resourceNames: [{{ quote $name }}]
    verbs: [get]
  - apiGroups: [""]
    resources: [pods]
    resourceNames: {{ toJson $pods }}
    verbs: [get, delete]
  - apiGroups: [""]
    resources: [pods/eviction]
    resourceNames: {{ toJson $pods }}
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  {{- include "ratis-kv.metadata" (list . "hook" "hook") | nindent 2 }}
  {{- include "ratis-kv.hook" $always | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $name }}-hook
subjects:
  - kind: ServiceAccount
    name: {{ $name }}-hook
    namespace: {{ quote .Release.Namespace }}
{{- if not $applied }}
---
# Refuses changes that would break the running cluster, and removes members before their pods. It ends before Helm's
# default timeout, so that it removes no member after Helm has given up.
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "ratis-kv.metadata" (list . "hook" "prepare") | nindent 2 }}
  {{- include "ratis-kv.hook" (list . "pre-upgrade,pre-rollback" "PreSync" 0) | nindent 2 }}
{{ include "ratis-kv.hookJob" (list . "prepare" 280) }}
{{- end }}
{{- /* An upload begins only after the installation has returned. */}}
{{- $events := ternary "post-upgrade,post-rollback" "post-install,post-upgrade,post-rollback" (eq .Values.recovery.mode "upload") }}
---
# Adds members, restarts outdated pods one at a time, and ends when the cluster is healthy. Neither Helm 3 nor Helm 4
# waits for a StatefulSet with the strategy OnDelete, so an installation needs it too.
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "ratis-kv.metadata" (list . "hook" ($applied | trimPrefix (print $name "-") | default "roll-out")) | nindent 2 }}
  {{- include "ratis-kv.hook" (list . $events "Sync" 0) | nindent 2 }}
{{ include "ratis-kv.hookJob" (list . (empty $applied | ternary "roll-out" (print "roll-out-applied " $applied)) 86400) }}
