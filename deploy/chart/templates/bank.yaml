{{- if and (include "railkv.sells" .) .Values.sandboxBank.enabled }}
{{- $name := printf "%s-bank" .Release.Name }}
{{- $labels := include "railkv.labels" (list . "bank") }}
{{- $args := list "bank" "payments" "sandbox" "--directory" "/var/lib/railkv-bank/ledger" "--" "--listen" (print (include "railkv.any" .) ":7600") }}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels: {{- $labels | nindent 4 }}
spec:
  selector: {{- $labels | nindent 4 }}
  ports: [{ name: http, port: 7600 }]
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- $labels | nindent 4 }}
spec:
  replicas: 1
  serviceName: {{ $name }}
  # The bank stands in for a payment provider, which an upgrade of railkv does not restart.
  updateStrategy: { type: OnDelete }
  selector:
    matchLabels: {{- $labels | nindent 6 }}
  template: {{- include "railkv.process" (dict "root" . "name" "bank" "args" $args "resources" .Values.others.resources "mount" "/var/lib/railkv-bank") | nindent 4 }}
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        resources: { requests: { storage: 1Gi } }
        {{- with .Values.nodes.storage.className }}
        storageClassName: {{ . }}
        {{- end }}
{{- end }}
