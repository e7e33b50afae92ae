{{- with .Values.archive }}
{{- $claims := dict "archive" .claim }}
{{- $copy := list "--single-copy" }}
{{- with .copyClaim }}
{{- $_ := set $claims "archive-copy" . }}
{{- $copy = list "--copy" "/var/backups/railkv/archive-copy" }}
{{- end }}
{{- $args := concat (list "archive" "archive" "/var/backups/railkv/archive" "--keep" (.keep | default "35d")) $copy }}
{{- $env := dict "RAILKV_JOB" "archive" "RAILKV_JOB_EVERY" (.every | default "1d") }}
{{- $process := dict "root" $ "name" "archive" "args" $args "resources" $.Values.others.resources "claims" $claims "restartPolicy" "Never" "env" $env }}
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ $.Release.Name }}-archive
  labels: {{- include "railkv.labels" (list $ "archive") | nindent 4 }}
spec:
  schedule: {{ .schedule | default "30 1 * * *" | quote }}
  {{- with .timeZone }}
  timeZone: {{ . | quote }}
  {{- end }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      activeDeadlineSeconds: 72000
      template: {{- include "railkv.process" $process | nindent 8 }}
{{- end }}
