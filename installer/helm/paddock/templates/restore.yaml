{{- /* Restores a backup for pod 0, once. The completed Job is the record of that, so it has no time to live. */ -}}
{{- if .Values.restore.from }}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "paddock.restore.name" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "paddock.labels" . | nindent 4 }}
spec:
  backoffLimit: 6
  # A pod that cannot start must not keep the volume of pod 0 attached to its node indefinitely.
  activeDeadlineSeconds: 3600
  template: {{- include "paddock.restore.pod" . | nindent 4 }}
{{- end }}
