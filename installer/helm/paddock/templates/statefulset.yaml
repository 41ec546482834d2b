# Runs the servers. src/zkserver/pod/pod.h has the same ports, and the name of the claims.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ include "paddock.name" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "paddock.labels" . | nindent 4 }}
spec:
  replicas: {{ .Values.replicas }}
  serviceName: {{ include "paddock.name" . }}-headless
  # In order, the first pod would wait for ever for a quorum after all have stopped. Updates still go one at a time.
  podManagementPolicy: Parallel
  minReadySeconds: {{ .Values.minReadySeconds }}
  selector:
    matchLabels: {{- include "paddock.selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- merge (include "paddock.selector" . | fromYaml) .Values.podLabels | toYaml | nindent 8 }}
      annotations:
        checksum/settings: {{ include "paddock.settings" . | sha256sum | quote }}
        kubectl.kubernetes.io/default-container: server
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      serviceAccountName: {{ include "paddock.name" . }}
      enableServiceLinks: false
      # A week: the preStop hook keeps a server running while the quorum needs it.
      terminationGracePeriodSeconds: 604800
      securityContext: {{- toYaml .Values.podSecurityContext | nindent 8 }}
      containers:
        - name: server
          command: [zkserver, pod, run, /data/conf/zoo.cfg]
          {{- include "paddock.container" . | nindent 10 }}
          ports:
            {{- if include "paddock.hasPlainPort" . }}
            - {name: client, containerPort: 2181}
            {{- end }}
            {{- if .Values.tls.secret }}
            - {name: client-tls, containerPort: 2281}
            {{- end }}
            - {name: quorum, containerPort: 2888}
            - {name: election, containerPort: 3888}
            - {name: metrics, containerPort: 7000}
          # Half an hour to load the data.
          startupProbe:
            httpGet: {path: /livez, port: metrics}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 900
            terminationGracePeriodSeconds: 180
          livenessProbe:
            httpGet: {path: /livez, port: metrics}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
            terminationGracePeriodSeconds: 180
          readinessProbe:
            httpGet: {path: /readyz, port: metrics}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 2
          lifecycle:
            preStop:
              exec:
                # The kubelet discards a hook's output, so it goes to the server's log. With `command`, the hook also
                # runs if that log cannot be opened.
                command: [sh, -c, 'command exec >>/proc/1/fd/1 2>&1; exec zkserver pod stop /data/conf/zoo.cfg']
          resources: {{- toYaml .Values.resources | nindent 12 }}
        - name: watch
          command: [zkserver, pod, watch, /data/conf/zoo.cfg]
          {{- include "paddock.container" . | nindent 10 }}
          readinessProbe:
            httpGet: {path: /readyz, port: 7001}
            periodSeconds: 2
            timeoutSeconds: 5
          resources:
            requests: {cpu: 10m, memory: 32Mi}
            limits: {memory: 64Mi}
      volumes:
        - name: settings
          configMap: {name: {{ include "paddock.name" . }}}
        {{- with .Values.tls.secret }}
        - name: tls
          secret: {secretName: {{ quote . }}, defaultMode: 288}  # 0440
        - name: key-store
          emptyDir: {medium: Memory, sizeLimit: 1Mi}
        {{- end }}
        {{- with .Values.volumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      affinity:
        {{- with .Values.affinity }}
        {{- toYaml . | nindent 8 }}
        {{- else }}
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            {{- range $key, $weight := dict "kubernetes.io/hostname" 100 "topology.kubernetes.io/zone" 50 }}
            - weight: {{ $weight }}
              podAffinityTerm:
                topologyKey: {{ $key }}
                labelSelector:
                  matchLabels: {{- include "paddock.selector" $ | nindent 20 }}
            {{- end }}
        {{- end }}
      {{- with .Values.nodeSelector }}
      nodeSelector: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ quote . }}
      {{- end }}
      {{- with .Values.image.pullSecrets }}
      imagePullSecrets: {{- toYaml . | nindent 8 }}
      {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.persistence.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          {{- if not (regexMatch "^[+]?[0-9.]+([KMGTPE]i|[mkMGTPE]|[eE][+-]?[0-9]+)?$" .Values.persistence.size) }}
          {{- fail "persistence.size must be a Kubernetes quantity, such as 10Gi or 10G" }}
          {{- end }}
          requests: {storage: {{ .Values.persistence.size | quote }}}
