{{- if include "railkv.restores" . }}{{- with .Values.restore }}
{{- $backup := $.Values.backup | default dict }}
{{- $name := printf "%s-restore" $.Release.Name }}
{{- $labels := include "railkv.labels" (list $ "restore") }}
{{- $release := include "railkv.release" $ | fromJson }}
{{- $job := dict "root" $ "step" "restore" "component" "restore" "account" $name "release" $release "caFile" $backup.caFile }}
{{- $volumes := dict "/scratch" (dict "emptyDir" dict) }}
{{- with .scratchSize }}
  {{- $claim := dict "accessModes" (list "ReadWriteOnce") "resources" (dict "requests" (dict "storage" .)) }}
  {{- with $.Values.nodes.storage.className }}{{ $_ := set $claim "storageClassName" . }}{{ end }}
  {{- $_ := set $volumes "/scratch" (dict "ephemeral" (dict "volumeClaimTemplate" (dict "spec" $claim))) }}
{{- end }}
{{- if not .backup }}
  {{- $_ := set $volumes "/var/backups/railkv/snapshots" (dict "persistentVolumeClaim" (dict "claimName" .snapshot.claim)) }}
{{- else if $.Values.backup.claim }}
  {{- $_ := set $volumes "/var/backups/railkv/continuous" (dict "persistentVolumeClaim" (dict "claimName" $.Values.backup.claim)) }}
  {{- /* The new cluster's backup mounts the same claim, which may allow only one machine. */}}
  {{- $term := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" (dict "matchLabels" (include "railkv.labels" (list $ "backup") | fromYaml)) }}
  {{- $_ = set $job "affinity" (dict "podAffinity" (dict "requiredDuringSchedulingIgnoredDuringExecution" (list $term))) }}
{{- end }}
{{- $pod := include "railkv.jobPod" (set $job "volumes" $volumes) }}
apiVersion: v1
kind: ServiceAccount
metadata: { name: {{ $name }}, annotations: {{ $backup.accountAnnotations | default dict | toJson }} }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: {{ $name }} }
rules: [{ apiGroups: [''], resources: [secrets], resourceNames: [{{ $.Release.Name }}-record], verbs: [get, update] }]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: {{ $name }} }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }} }
subjects: [{ kind: ServiceAccount, name: {{ $name }}, namespace: {{ $.Release.Namespace | quote }} }]
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels: {{- $labels | nindent 4 }}
spec:
  selector: {{- $labels | nindent 4 }}
  ports: [{ name: restore, port: 7700 }]
---
# This Job is no hook, because it must run beside the nodes' pods. Each revision gets a new one, because a Job cannot be changed or
# started again. It exits immediately if no node is waiting for its data.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-{{ print $pod $.Release.Revision | sha256sum | trunc 6 }}
  labels: {{- $labels | nindent 4 }}
spec:
  backoffLimit: 3
  template: {{- $pod | nindent 4 }}
{{- end }}{{ end }}
