{{- if include "railkv.sells" . }}
{{- $name := printf "%s-services" .Release.Name }}
{{- $labels := include "railkv.labels" (list . "services") }}
{{- $address := printf "$(POD).%s.%s:7401" $name (include "railkv.domain" .) }}
{{- $any := include "railkv.any" . }}
{{- $args := list "services-" "services" "--config" "cluster.yaml" "--client" (print $any ":7401") "--advertise" $address "--http" (print $any ":7402") }}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels: {{- $labels | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- $labels | nindent 4 }}
  ports: [{ name: client, port: 7401 }, { name: http, port: 7402 }]
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-webhooks
  labels: {{- $labels | nindent 4 }}
spec:
  selector: {{- $labels | nindent 4 }}
  ports: [{ name: http, port: 7402 }]
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- $labels | nindent 4 }}
spec:
  replicas: {{ .Values.services.count }}
  serviceName: {{ $name }}
  podManagementPolicy: Parallel
  # Clients dial each process by its name, for which DNS may give the old address for 30 seconds.
  minReadySeconds: 40
  {{- /* Before 1.34, Kubernetes ignores that field with the policy Parallel, so the probe waits instead. */}}
  {{- $readyAfter := ternary 40 0 (semverCompare "<1.34.0-0" .Capabilities.KubeVersion.Version) }}
  selector:
    matchLabels: {{- $labels | nindent 6 }}
  template: {{- include "railkv.process" (dict "root" . "name" "services" "args" $args "resources" .Values.services.resources "port" 7402 "readyAfter" $readyAfter "job" "railkv-services") | nindent 4 }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
  labels: {{- $labels | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- $labels | nindent 6 }}
{{- end }}
