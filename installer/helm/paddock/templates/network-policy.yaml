{{- /* Closes the ports between servers to other pods. After --reuse-values, a release may have no networkPolicy values. */ -}}
{{- $policy := .Values.networkPolicy | default dict }}
{{- if dig "enabled" true $policy }}
{{- $closed := list 2888 3888 7001 }}
{{- $masterPort := int (get (.Values.config | default dict) "observerMasterPort") }}
{{- if gt $masterPort 0 }}{{ $closed = append $closed $masterPort | uniq }}{{ end }}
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
    - ports:
        {{- range list 2181 2281 7000 8080 }}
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
{{- else if $policy.extraPeers }}
{{- fail "networkPolicy.extraPeers has no effect, because networkPolicy.enabled is false" }}
{{- end }}
