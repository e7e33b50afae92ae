{{- $name := printf "%s-renewal" .Release.Name }}
apiVersion: v1
kind: ServiceAccount
metadata: { name: {{ $name }} }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: {{ $name }} }
rules: {{- include "railkv.jobRules" . | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: {{ $name }} }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }} }
subjects: [{ kind: ServiceAccount, name: {{ $name }}, namespace: {{ .Release.Namespace | quote }} }]
---
# Renews the certificates of a release that is not upgraded. It also shows Argo CD the values that only the hooks use, because Argo CD compares no hooks.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ $name }}
  labels: {{- include "railkv.labels" (list . "hook") | nindent 4 }}
spec:
  schedule: 17 3 * * 0
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      # A Job whose pod never starts would otherwise keep all later ones from running.
      activeDeadlineSeconds: 3600
      backoffLimit: 2
      template: {{- include "railkv.jobPod" (dict "root" . "step" "renew" "account" $name "release" (include "railkv.release" . | fromJson)) | nindent 8 }}
