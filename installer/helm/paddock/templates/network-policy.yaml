{{- /* Closes the ports between servers to other pods. */ -}}
{{- if include "paddock.policy.isEnabled" . }}
{{- $policy := .Values.networkPolicy | default dict }}
{{- $closed := list 2888 3888 7001 }}
{{- range list (get (.Values.config | default dict) "observerMasterPort") (include "paddock.policy.exposedAdminPort" .) }}
{{- if gt (int .) 0 }}{{ $closed = append $closed (int .) | uniq }}{{ end }}
{{- end }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "paddock.name" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "paddock.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "paddock.selector" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: {{- include "paddock.selector" . | nindent 14 }}
        {{- with $policy.extraPeers }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      ports:
        {{- range $closed }}
        - {protocol: TCP, port: {{ . }}}
        {{- end }}
    # A policy can only allow, so this rule lists all other ports. The single ones are for plugins that ignore endPort.
    # Istio's ambient mode carries all traffic on 15008.
    - ports:
        {{- range list 2181 2281 7000 8080 15008 }}
        {{- if not (has . $closed) }}
        - {protocol: TCP, port: {{ . }}}
        {{- end }}
        {{- end }}
        {{- $sorted := list "65536" }}
        {{- range $closed }}{{ $sorted = append $sorted (printf "%05d" .) }}{{ end }}
        {{- $first := 1 }}
        {{- range sortAlpha $sorted }}
        {{- if lt $first (atoi .) }}
        - {protocol: TCP, port: {{ $first }}, endPort: {{ sub (atoi .) 1 }}}
        {{- end }}
        {{- $first = add1 (atoi .) }}
        {{- end }}
        - {protocol: UDP}
        - {protocol: SCTP}
{{- end }}
