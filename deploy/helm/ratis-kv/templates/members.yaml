{{- $name := include "ratis-kv.name" . }}
{{- $members := list . "" }}
{{- $mode := .Values.recovery.mode -}}
# The account needs no permissions: every service account may read the keys that sign tokens.
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "ratis-kv.metadata" (list . "" "") | nindent 2 }}
  {{- with .Values.serviceAccount.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
automountServiceAccountToken: false
---
# Members on empty volumes form a cluster only if all of these agree, so a member that is added later cannot form a second
# one. The number is not in the pod template, so that a change restarts no member. A single member does not read
# it: this object changes even if Kubernetes refuses the StatefulSet, and 1 would let a member form a cluster alone.
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "ratis-kv.metadata" (list . "" "members") | nindent 2 }}
data:
  members: {{ max 3 .Values.members | quote }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "ratis-kv.metadata" (list . "" "") | nindent 2 }}
  annotations:
    ratis-kv/volume-mebibytes: {{ include "ratis-kv.mebibytes" .Values.storage.size | quote }}
    {{- with include "ratis-kv.appliedJob" . }}
    ratis-kv/roll-out: {{ . }}
    {{- end }}
spec:
  serviceName: {{ $name }}-headless
  replicas: {{ .Values.members }}
  # Ordered startup would deadlock after a full outage, because a single member never becomes ready.
  podManagementPolicy: Parallel
  # The hook `roll-out` restarts the pods. A rolling update of Kubernetes can take down the majority.
  updateStrategy:
    type: OnDelete
  minReadySeconds: {{ .Values.rollOut.minReadySeconds }}
  # A volume holds a member's vote, so only an operator may delete it.
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Retain
    whenScaled: Retain
  selector:
    matchLabels:
      {{- include "ratis-kv.selector" $members | nindent 6 }}
  template:
    metadata:
      {{- /* The hooks read these from the running pods. */}}
      {{- $facts := dict
          "ratis-kv/cluster-id" (include "ratis-kv.clusterId" .)
          "ratis-kv/transport" (include "ratis-kv.transport" .)
          "ratis-kv/recovery" (include "ratis-kv.recovery" .)
          "kubectl.kubernetes.io/default-container" "kv" }}
      {{- include "ratis-kv.podMetadata" (list . (include "ratis-kv.selector" $members) $facts) | nindent 6 }}
    spec:
      serviceAccountName: {{ quote $name }}
      automountServiceAccountToken: false
      # Covers preStop, STOP_DELAY_SECONDS, the member's shutdown timeout of 30 s, and a margin.
      terminationGracePeriodSeconds: 330
      {{- include "ratis-kv.podBasics" . | nindent 6 }}
      affinity:
        {{- with .Values.nodeAffinity }}
        nodeAffinity:
          {{- toYaml . | nindent 10 }}
        {{- end }}
        {{- $selector := dict "matchLabels" (include "ratis-kv.selector" $members | fromYaml) }}
        {{- $term := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" $selector }}
        podAntiAffinity:
          {{- if eq .Values.antiAffinity "required" }}
          requiredDuringSchedulingIgnoredDuringExecution:
            {{- list $term | toYaml | nindent 12 }}
          {{- else }}
          preferredDuringSchedulingIgnoredDuringExecution:
            {{- list (dict "weight" 100 "podAffinityTerm" $term) | toYaml | nindent 12 }}
          {{- end }}
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: {{ eq .Values.zoneSpread "required" | ternary "DoNotSchedule" "ScheduleAnyway" }}
          labelSelector:
            {{- toYaml $selector | nindent 12 }}
      {{- if and $mode (ne $mode "standby") }}
      initContainers:
        {{- if eq $mode "upload" }}
        - name: upload
          {{- include "ratis-kv.uploadContainer" . | nindent 10 }}
        {{- end }}
        - name: recovery
          {{- include "ratis-kv.recoveryContainer" . | nindent 10 }}
      {{- end }}
      containers:
        - name: kv
          {{- if eq $mode "standby" }}
          {{- include "ratis-kv.recoveryContainer" . | nindent 10 }}
          ports:
            - name: http
              containerPort: 7300
          readinessProbe:
            httpGet:
              path: /metrics
              port: http
            timeoutSeconds: 5
          {{- else }}
          {{- include "ratis-kv.memberContainer" . | nindent 10 }}
          {{- end }}
        {{- range $gateway, $port := include "ratis-kv.gatewayPorts" . | fromYaml }}
        - name: {{ $gateway }}
          {{- include "ratis-kv.gatewayContainer" (list $ $gateway $port) | nindent 10 }}
        {{- end }}
      volumes:
        {{- include "ratis-kv.tmpVolume" "256Mi" | nindent 8 }}
        {{- if .Values.security.enabled }}
        {{- include "ratis-kv.memberCertificates" (list . false) | nindent 8 }}
        {{- end }}
        {{- if .Values.security.serviceAccountLogin }}
        - name: api-server-token
          projected:
            sources:
              - serviceAccountToken:
                  path: token
              - configMap:
                  name: kube-root-ca.crt
        {{- end }}
        {{- if include "ratis-kv.readsArchive" . }}
        {{- include "ratis-kv.archiveVolumes" .Values.recovery.source | indent 8 }}
        {{- else if eq $mode "upload" }}
        {{- include "ratis-kv.scratchVolume" (list . "upload" .Values.storage.size) | nindent 8 }}
        {{- end }}
        {{- with .Values.extraVolumes }}{{ toYaml . | nindent 8 }}{{ end }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
        {{- if eq (int .Values.members) 1 }}
        # This cannot be changed, so Kubernetes refuses to stop two of three members at once.
        annotations:
          ratis-kv/single-member: "true"
        {{- end }}
        labels:
          {{- include "ratis-kv.selector" $members | nindent 10 }}
      spec:
        accessModes:
          - {{ .Values.storage.accessMode }}
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.storage.size }}
---
# Evicts one member at a time. IfHealthyBudget is used because a member that is not ready may still be needed for the
# quorum. With a single member, it would block a node drain for as long as that member is not ready.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "ratis-kv.metadata" (list . "" "") | nindent 2 }}
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: {{ eq (int .Values.members) 1 | ternary "AlwaysAllow" "IfHealthyBudget" }}
  selector:
    matchLabels:
      {{- include "ratis-kv.selector" $members | nindent 6 }}
