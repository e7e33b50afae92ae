{{- $others := .Values.others.resources }}
{{- $sells := include "railkv.sells" . }}
{{- $gateway := dict "port" 7502 "job" "railkv-web" }}
{{- $web := list "web" "--config" "cluster.yaml" }}
{{- $sites := dict "console" 7501 }}
{{- if $sells }}{{ $_ := set $sites "staff" 7503 }}{{ end }}
{{- $all := list (merge (dict "name" "console" "args" (prepend $web "console") "resources" $others "ports" $sites) $gateway) }}
{{- $env := dict "RAILKV_CERT" "certs/operator.crt" }}
{{- $bank := (urlParse .Values.sandboxBank.publicUrl).host }}
{{- if and .Values.sandboxBank.enabled (contains ":" $bank) }}
{{- $_ := set $env "RAILKV_ADDRESS_MAP" (printf "%s=%s-bank.%s:7600" $bank .Release.Name (include "railkv.domain" .)) }}
{{- end }}
{{- $admin := dict "name" "admin" "args" (list "admin") "resources" $others "env" $env }}
{{- /* The reconciliation after a restore reads the archive. A permanent mount could keep the nightly Job from its claim. */}}
{{- if and .Values.archive (or .Values.archive.mountInAdmin (include "railkv.restores" .)) }}
{{- $_ := set $admin "claims" (dict "archive" .Values.archive.claim) }}
{{- end }}
{{- $all = append $all $admin }}
{{- if $sells }}
{{- $shop := dict "name" "shop" "args" (prepend $web "shop") "resources" .Values.shop.resources "count" .Values.shop.count "ports" (dict "shop" 7500) }}
{{- $all = append $all (merge $shop $gateway) }}
{{- end }}
{{- if .Values.timetable }}
{{- $follow := list "timetable" "timetable" "follow" "--config" "cluster.yaml" }}
{{- $all = append $all (dict "name" "timetable" "args" $follow "resources" $others "strategy" "Recreate" "env" (dict "RAILKV_JOB" "timetable")) }}
{{- end }}
{{- with .Values.backup }}
{{- $backup := dict "name" "backup" "args" (list "backup" "backup" "run") "resources" $others "strategy" "Recreate" "env" (dict "RAILKV_JOB" "backup") }}
{{- with .claim }}{{ $_ := set $backup "claims" (dict "continuous" .) }}{{ end }}
{{- with .caFile }}{{ $_ := set $backup.env "NODE_EXTRA_CA_CERTS" . }}{{ end }}
{{- $all = append $all (set $backup "account" (printf "%s-backup" $.Release.Name)) }}
---
apiVersion: v1
kind: ServiceAccount
metadata: { name: {{ $backup.account }}, annotations: {{ .accountAnnotations | default dict | toJson }} }
{{- end }}
{{- range $all }}
{{- $labels := include "railkv.labels" (list $ .name) }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $.Release.Name }}-{{ .name }}
  labels: {{- $labels | nindent 4 }}
spec:
  replicas: {{ .count | default 1 }}
  strategy: { type: {{ .strategy | default "RollingUpdate" }} }
  selector:
    matchLabels: {{- $labels | nindent 6 }}
  template: {{- include "railkv.process" (set . "root" $) | nindent 4 }}
{{- if .ports }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $.Release.Name }}-{{ .name }}
  labels: {{- $labels | nindent 4 }}
spec:
  selector: {{- $labels | nindent 4 }}
  ports:
    {{- range $site, $port := .ports }}
    - { name: {{ $site }}, port: {{ $port }} }
    {{- end }}
{{- end }}
{{- end }}
