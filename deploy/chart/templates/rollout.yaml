{{- $name := printf "%s-rollout" .Release.Name }}
{{- $labels := include "railkv.labels" (list . "rollout") }}
{{- $pods := list }}
{{- range until (int .Values.nodes.count) }}
{{- $pods = append $pods (printf "%s-%d" $.Release.Name .) }}
{{- end }}
apiVersion: v1
kind: ServiceAccount
metadata: { name: {{ $name }} }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: {{ $name }} }
rules:
  - { apiGroups: [apps], resources: [statefulsets], resourceNames: [{{ .Release.Name }}], verbs: [get] }
  - { apiGroups: [''], resources: [pods], resourceNames: {{ toJson $pods }}, verbs: [get, delete] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: {{ $name }} }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }} }
subjects: [{ kind: ServiceAccount, name: {{ $name }}, namespace: {{ .Release.Namespace | quote }} }]
---
# Deletes the outdated pods of crashing nodes, which a rolling update never reaches while no majority runs.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
  labels: {{- $labels | nindent 4 }}
spec:
  replicas: 1
  progressDeadlineSeconds: 86400
  selector:
    matchLabels: {{- $labels | nindent 6 }}
  template:
    metadata:
      labels: {{- $labels | nindent 8 }}
      # Helm 4 gives up its wait for a crashing pod once all other objects are ready, even if that pod is outdated.
      # Each update of the nodes therefore starts a pod here, which is ready only when that update has a result.
      annotations:
        railkv/pod-template: {{ include "railkv.nodePod" . | sha256sum }}
    spec:
      {{- include "railkv.pod" . | nindent 6 }}
      {{- include "railkv.placement" . | nindent 6 }}
      serviceAccountName: {{ $name }}
      containers:
        - name: rollout
          {{- include "railkv.container" . | nindent 10 }}
          args: [kubernetes, rollout, {{ .Release.Name | quote }}]
          readinessProbe: { httpGet: { path: /readyz, port: 7302 }, periodSeconds: 2, timeoutSeconds: 5 }
          resources: {{ toJson .Values.others.resources }}
