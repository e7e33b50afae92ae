{{- if .Values.prometheus.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ .Release.Name }}
  labels: {{ toJson .Values.prometheus.labels }}
spec:
  jobLabel: railkv/job
  selector:
    matchLabels: { app.kubernetes.io/name: railkv, app.kubernetes.io/instance: {{ .Release.Name }} }
  podMetricsEndpoints: [{ port: metrics, interval: 15s }]
{{- with .Values.prometheus.rules }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ $.Release.Name }}
  labels: {{ toJson $.Values.prometheus.labels }}
spec: {{- fromYaml . | toYaml | nindent 2 }}
{{- end }}
{{- end }}
