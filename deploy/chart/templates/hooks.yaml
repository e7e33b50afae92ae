{{- $name := .Release.Name }}
{{- $events := "pre-install,pre-upgrade,pre-rollback" }}
{{- $jobs := list (list "prepare" "prepare" "pre-install,pre-rollback" false 1) }}
{{- /* A rollback is not refused while a node is missing, because it takes no values, and is the remedy for a bad upgrade. */}}
{{- $jobs = append $jobs (list "upgrade" "prepare" "pre-upgrade" (not .Values.nodes.restartWhileDown) 0) }}
{{- if include "railkv.sells" . }}
{{- $jobs = append $jobs (list "finish" "finish" "post-install,post-upgrade,post-rollback" false 0) }}
{{- $events = printf "%s,post-install,post-upgrade,post-rollback" $events }}
{{- end }}
{{- $account := dict "name" (printf "%s-hook" $name) "annotations" (dict "helm.sh/hook" $events "helm.sh/hook-weight" "-1" "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded") }}
apiVersion: v1
kind: ServiceAccount
metadata: {{ toJson $account }}
---
# The Job may delete nothing but the pods of the nodes in nodes.lost.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {{ toJson $account }}
rules:
  - { apiGroups: [''], resources: [secrets], verbs: [create] }
  {{- include "railkv.jobRules" . | nindent 2 }}
  {{- range .Values.nodes.lost }}
  - { apiGroups: [''], resources: [pods], resourceNames: [{{ printf "%s-%d" $name (sub (regexFind "[0-9]+" . | atoi) 1) | quote }}], verbs: [delete] }
  {{- end }}
  - { apiGroups: [''], resources: [pods, persistentvolumeclaims], verbs: [list] }
  - { apiGroups: [apps], resources: [statefulsets], resourceNames: [{{ $name }}], verbs: [get] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {{ toJson $account }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $account.name }} }
subjects: [{ kind: ServiceAccount, name: {{ $account.name }}, namespace: {{ .Release.Namespace | quote }} }]
{{- $release := include "railkv.release" . | fromJson }}
{{- range $jobs }}
{{- $_ := set $release "checksRestart" (index . 3) }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-{{ index . 0 }}
  labels: {{- include "railkv.labels" (list $ "hook") | nindent 4 }}
  annotations:
    helm.sh/hook: {{ index . 2 }}
    # Argo CD runs the hooks of an installation and of an upgrade in one sync, and those of equal weight at once.
    helm.sh/hook-weight: {{ index . 4 | quote }}
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  ttlSecondsAfterFinished: 86400
  # A refusal is final, whereas the last step may have to wait for the nodes.
  backoffLimit: {{ if eq (index . 1) "finish" }}5{{ else }}0{{ end }}
  template: {{- include "railkv.jobPod" (dict "root" $ "step" (index . 1) "account" $account.name "release" $release) | nindent 4 }}
{{- end }}
