{{- /* Holds the superuser's password, which an upgrade keeps. */ -}}
{{- if not .Values.superuser.existingSecret }}
{{- $present := lookup "v1" "Secret" .Release.Namespace (include "paddock.superuser" .) }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "paddock.name" . }}-superuser
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "paddock.labels" . | nindent 4 }}
data:
  auth: {{ dig "data" "auth" (printf "super:%s" (randAlphaNum 32) | b64enc) $present | quote }}
{{- end }}
