{{- if and .Values.ingress.enabled (include "railkv.sells" .) }}
{{- $web := .Values.config.web | default dict }}
{{- if not (and $web.publicUrl $web.trustedProxies) }}
{{- fail "ingress.enabled needs config.web.publicUrl, and the network of the ingress controller in config.web.trustedProxies" }}
{{- end }}
{{- $url := urlParse $web.publicUrl }}
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "railkv.labels" (list . "shop") | nindent 4 }}
  annotations: {{ toJson .Values.ingress.annotations }}
spec:
  {{- with .Values.ingress.className }}
  ingressClassName: {{ . }}
  {{- end }}
  tls:
    - hosts: [{{ $url.hostname | quote }}]
      {{- with .Values.ingress.tlsSecret }}
      secretName: {{ . }}
      {{- end }}
  rules:
    - host: {{ $url.hostname | quote }}
      http:
        paths:
          - { path: /webhooks, pathType: Prefix, backend: { service: { name: {{ .Release.Name }}-webhooks, port: { number: 7402 } } } }
          - { path: {{ $url.path | default "/" }}, pathType: Prefix, backend: { service: { name: {{ .Release.Name }}-shop, port: { number: 7500 } } } }
{{- end }}
