# Leads clients to the pods that are ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "paddock.name" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "paddock.labels" . | nindent 4 }}
  {{- with .Values.service.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.service.type }}
  selector: {{- include "paddock.selector" . | nindent 4 }}
  ports: {{- include "paddock.clientPorts" . | trim | nindent 4 }}
---
# Gives each pod its name.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "paddock.name" . }}-headless
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "paddock.labels" . | nindent 4 }}
    app.kubernetes.io/component: headless
spec:
  clusterIP: None
  # No server is ready before it has found the others by these names.
  publishNotReadyAddresses: true
  selector: {{- include "paddock.selector" . | nindent 4 }}
  ports: {{- include "paddock.clientPorts" . | trim | nindent 4 }}
    - {name: quorum, port: 2888, targetPort: quorum}
    - {name: election, port: 3888, targetPort: election}
    - {name: metrics, port: 7000, targetPort: metrics}
