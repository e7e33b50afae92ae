{{- $name := .Release.Name }}
{{- if gt (len $name) 40 }}{{ fail "the name of the release is too long for the names of its pods: use at most 40 characters" }}{{ end }}
{{- /* Helm allows more names than a Service does, and YAML reads a name such as "on" as a boolean. */}}
{{- if not (and (regexMatch "^[a-z][-a-z0-9]*$" $name) (kindIs "string" (first (fromYamlArray (printf "[%s]" $name))))) }}
{{- fail (printf "%q cannot be the name of the release: use a name such as rail, which begins with a letter, has no dot, and is not a YAML keyword" $name) }}
{{- end }}
{{- $labels := include "railkv.labels" (list . "node") }}
{{- $pod := include "railkv.nodePod" . }}
# Readiness only paces a rolling update. The nodes must reach each other before they are ready, and clients choose their node themselves.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels: {{- $labels | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- $labels | nindent 4 }}
  ports: [{ name: peer, port: 7101 }, { name: client, port: 7201 }]
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- $labels | nindent 4 }}
  annotations:
    railkv/pod-template: {{ sha256sum $pod }}
spec:
  replicas: {{ .Values.nodes.count }}
  serviceName: {{ $name }}
  # No node is ready alone, so OrderedReady would never start the second.
  podManagementPolicy: Parallel
  # Without a partition, a deleted pod can return with its outdated revision.
  updateStrategy: { type: RollingUpdate, rollingUpdate: { partition: 0 } }
  minReadySeconds: 5
  selector:
    matchLabels: {{- $labels | nindent 6 }}
  template: {{- $pod | nindent 4 }}
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        resources: { requests: { storage: {{ .Values.nodes.storage.size }} } }
        {{- with .Values.nodes.storage.className }}
        storageClassName: {{ . }}
        {{- end }}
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
---
apiVersion: v1
kind: ServiceAccount
metadata: { name: {{ $name }}-node }
automountServiceAccountToken: false
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: {{ $name }}-node }
rules: [{ apiGroups: [''], resources: [secrets], resourceNames: [{{ $name }}-record], verbs: [get, update] }]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: {{ $name }}-node }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}-node }
subjects: [{ kind: ServiceAccount, name: {{ $name }}-node, namespace: {{ .Release.Namespace | quote }} }]
