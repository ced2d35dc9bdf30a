{{/* The containers of a member and of its gateway, without their names. */}}

{{- define "ratis-kv.memberContainer" -}}
{{- $name := include "ratis-kv.name" . -}}
{{ include "ratis-kv.container" (list . "") }}
env:
  - name: POD_NAME
    valueFrom:
      fieldRef:
        fieldPath: metadata.name
  - name: POD_NAMESPACE
    valueFrom:
      fieldRef:
        fieldPath: metadata.namespace
  - name: HEADLESS_SERVICE
    value: {{ $name }}-headless
  - name: CLUSTER_ID
    value: {{ include "ratis-kv.clusterId" . | quote }}
  - name: FIRST_MEMBERS
    {{- if eq (int .Values.members) 1 }}
    value: "1"
    {{- else }}
    valueFrom:
      configMapKeyRef:
        name: {{ $name }}-members
        key: members
    {{- end }}
  - name: DATA_DIRECTORY
    value: /data/member
  # How long the fourth and the fifth member keep voting after SIGTERM while one of the first three is down.
  - name: STOP_DELAY_SECONDS
    value: "240"
  {{- include "ratis-kv.mallocEnv" . | nindent 2 }}
  - name: RATISKV_STORAGE_QUOTA_BYTES
    value: {{ .Values.storage.quota }}B
  {{- if .Values.security.enabled }}
  - name: RATISKV_SECURITY_CERTIFICATES
    value: /etc/ratis-kv/tls
  {{- /* In kubectl exec, kvctl uses the member's certificate, which has all permissions. */}}
  {{- include "ratis-kv.certificatesEnv" . | nindent 2 }}
  {{- end }}
  {{- if .Values.security.acceptPlaintext }}
  - name: RATISKV_SECURITY_ACCEPT_PLAINTEXT
    value: "true"
  {{- end }}
  {{- $settings := dict }}
  {{- if .Values.security.serviceAccountLogin }}
  {{- /* With its own audience, a store cannot use the tokens of its clients at another store. */}}
  {{- $settings = dict "security.jwt.kubernetes" "true" "security.jwt.audience" (printf "%s.%s.svc" $name .Release.Namespace) }}
  {{- end }}
  {{- $audience := get $settings "security.jwt.audience" }}
  {{- range $key, $value := .Values.settings }}{{ $_ := set $settings $key $value }}{{ end }}
  {{- if $audience }}
  {{- $given := get $settings "security.jwt.audience" }}
  {{- $all := append (kindIs "string" $given | ternary $given (toJson $given) | splitList ",") $audience }}
  {{- $_ := set $settings "security.jwt.audience" (compact $all | uniq | join ",") }}
  {{- end }}
  {{- include "ratis-kv.settingsEnv" $settings | indent 2 }}
  {{- include "ratis-kv.formerStoreEnv" . | indent 2 }}
  {{- with .Values.extraEnv }}{{ toYaml . | nindent 2 }}{{ end }}
ports:
  - name: client
    containerPort: 7100
  - name: raft
    containerPort: 7200
  - name: http
    containerPort: 7300
  {{- if .Values.security.enabled }}
  - name: metrics
    containerPort: 7400
  {{- end }}
# Allows ten minutes for replaying a long log.
startupProbe:
  httpGet:
    path: /startupz
    port: http
  periodSeconds: 5
  failureThreshold: 120
  timeoutSeconds: 3
  terminationGracePeriodSeconds: 45
livenessProbe:
  httpGet:
    path: /livez
    port: http
  periodSeconds: 10
  failureThreshold: 6
  timeoutSeconds: 5
  terminationGracePeriodSeconds: 45
readinessProbe:
  httpGet:
    path: /readyz
    port: http
  periodSeconds: 5
  failureThreshold: 2
  timeoutSeconds: 3
lifecycle:
  # Gives clients time to learn that this member is stopping. The SIGTERM that follows transfers leadership.
  preStop:
    sleep:
      seconds: 5
{{ include "ratis-kv.mergedResources" (list .Values .Values.cpu .Values.memory "512Mi" "512Mi" "") }}
volumeMounts:
  - name: data
    mountPath: /data
  {{- include "ratis-kv.tmpMount" . | nindent 2 }}
  {{- if .Values.security.enabled }}
  {{- include "ratis-kv.certificatesMount" . | nindent 2 }}
  {{- end }}
  {{- if .Values.security.serviceAccountLogin }}
  - name: api-server-token
    mountPath: /var/run/secrets/kubernetes.io/serviceaccount
    readOnly: true
  {{- end }}
  {{- with .Values.extraVolumeMounts }}{{ toYaml . | nindent 2 }}{{ end }}
{{- end }}

{{/* (list ROOT NAME PORT) */}}
{{- define "ratis-kv.gatewayContainer" -}}
{{- $ := first . -}}
{{- $name := index . 1 -}}
{{- $isTls := and $.Values.security.enabled (eq $name "gateway") -}}
{{ include "ratis-kv.container" (list $ "") }}
command:
  - java
  - "@/app/gateway"
env:
  - name: RATISKV_GATEWAY_MEMBER
    value: 127.0.0.1:7100
  - name: RATISKV_GATEWAY_LISTEN
    value: 0.0.0.0:{{ last . }}
  {{- include "ratis-kv.mallocEnv" $ | nindent 2 }}
  {{- if $isTls }}
  - name: RATISKV_SECURITY_CERTIFICATES
    value: /etc/ratis-kv/tls
  {{- end }}
  {{- include "ratis-kv.settingsEnv" $.Values.gateway.settings | indent 2 }}
  {{- with $.Values.gateway.extraEnv }}{{ toYaml . | nindent 2 }}{{ end }}
ports:
  - name: {{ $name }}
    containerPort: {{ last . }}
# There is no readiness or startup probe, because it would decide whether the member's pod is ready.
livenessProbe:
  httpGet:
    path: /livez
    port: {{ $name }}
    {{- if $isTls }}
    scheme: HTTPS
    {{- end }}
  initialDelaySeconds: 60
  periodSeconds: 10
  failureThreshold: 6
  timeoutSeconds: 5
  terminationGracePeriodSeconds: 45
lifecycle:
  # Keeps serving until the Service has stopped routing to this pod.
  preStop:
    sleep:
      seconds: 5
{{ include "ratis-kv.mergedResources" (list $.Values.gateway $.Values.gateway.cpu $.Values.gateway.memory "64Mi" "128Mi" (include "ratis-kv.cpuLimit" $)) }}
{{- if or $isTls $.Values.gateway.extraVolumeMounts }}
volumeMounts:
  {{- if $isTls }}
  {{- include "ratis-kv.certificatesMount" $ | nindent 2 }}
  {{- end }}
  {{- with $.Values.gateway.extraVolumeMounts }}{{ toYaml . | nindent 2 }}{{ end }}
{{- end }}
{{- end }}
