# Holds the keys from which each pod writes its zoo.cfg, and the subtree rules.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "paddock.name" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "paddock.labels" . | nindent 4 }}
data:
  zoo.cfg: |
    {{- include "paddock.settings" . | nindent 4 }}
  {{- with .Values.subtreeRules }}
  subtree-rules: {{ toJson . }}
  {{- end }}
  {{- if .Values.restore.from }}
  # Pod 0 waits for this Job instead of starting with an empty tree.
  restore-job: {{ include "paddock.restore.name" . }}
  {{- end }}
