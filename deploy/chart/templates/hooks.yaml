{{- $name := .Release.Name }}
{{- $events := "pre-install,pre-upgrade,pre-rollback" }}
{{- $jobs := list (list "prepare" "prepare" "pre-install,pre-rollback" false) }}
{{- /* A rollback is not refused while a node is missing, because it takes no values, and is the remedy for a bad upgrade. */}}
{{- $jobs = append $jobs (list "upgrade" "prepare" "pre-upgrade" (not .Values.nodes.restartWhileDown)) }}
{{- if include "railkv.sells" . }}
{{- $jobs = append $jobs (list "finish" "finish" "post-install,post-upgrade,post-rollback" false) }}
{{- $events = printf "%s,post-install,post-upgrade,post-rollback" $events }}
{{- end }}
{{- $account := dict "name" (printf "%s-hook" $name) "annotations" (dict "helm.sh/hook" $events "helm.sh/hook-weight" "-1" "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded") }}
{{- $secrets := list }}
{{- range list "authority" "record" "node" "services" "shop" "console" "bank" "timetable" "admin" }}
{{- $secrets = append $secrets (printf "%s-%s" $name .) }}
{{- end }}
apiVersion: v1
kind: ServiceAccount
metadata: {{ toJson $account }}
---
# The Job may delete nothing.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {{ toJson $account }}
rules:
  - { apiGroups: [''], resources: [secrets], verbs: [create] }
  - { apiGroups: [''], resources: [secrets], resourceNames: {{ toJson $secrets }}, verbs: [get, update] }
  - { apiGroups: [''], resources: [pods, persistentvolumeclaims], verbs: [list] }
  - { apiGroups: [apps], resources: [statefulsets], resourceNames: [{{ $name }}], verbs: [get] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {{ toJson $account }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $account.name }} }
subjects: [{ kind: ServiceAccount, name: {{ $account.name }}, namespace: {{ .Release.Namespace | quote }} }]
{{- $release := dict "name" $name "domain" (printf "%s.%s" $name (include "railkv.domain" .)) "count" (int .Values.nodes.count) "lost" .Values.nodes.lost }}
{{- $_ := set $release "template" (include "railkv.nodePod" . | sha256sum) }}
{{- $_ = set $release "renews" .Values.certificates.renew }}
{{- $_ = set $release "file" (include "railkv.clusterFile" . | fromJson) }}
{{- range $jobs }}
{{- $_ = set $release "checksRestart" (index . 3) }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-{{ index . 0 }}
  labels: {{- include "railkv.labels" (list $ "hook") | nindent 4 }}
  annotations:
    helm.sh/hook: {{ index . 2 }}
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  ttlSecondsAfterFinished: 86400
  # A refusal is final, whereas the last step may have to wait for the nodes.
  backoffLimit: {{ if eq (index . 1) "finish" }}5{{ else }}0{{ end }}
  template:
    metadata:
      labels: {{- include "railkv.labels" (list $ "hook") | nindent 8 }}
    spec:
      {{- include "railkv.pod" $ | nindent 6 }}
      {{- include "railkv.placement" $ | nindent 6 }}
      serviceAccountName: {{ $account.name }}
      restartPolicy: Never
      containers:
        - name: hook
          {{- include "railkv.container" $ | nindent 10 }}
          args: [kubernetes, {{ index . 1 }}]
          env: [{ name: RAILKV_RELEASE, value: {{ toJson $release | replace "$" "$$" | quote }} }]
          resources: {{ toJson $.Values.others.resources }}
          volumeMounts:
            - { name: tmp, mountPath: /tmp }
            {{- if $.Values.files }}
            - { name: files, mountPath: /files, readOnly: true }
            {{- end }}
            {{- if $.Values.secretFiles }}
            - { name: secrets, mountPath: /secrets, readOnly: true }
            {{- end }}
      volumes:
        # The CAs' keys stay in memory.
        - { name: tmp, emptyDir: { medium: Memory } }
        {{- with $.Values.files }}
        - {{ merge (dict "name" "files") . | toJson }}
        {{- end }}
        {{- with $.Values.secretFiles }}
        - { name: secrets, secret: { secretName: {{ . | quote }}, defaultMode: 288 } }
        {{- end }}
{{- end }}
