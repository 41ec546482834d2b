{{/* Defines the restore Job's pod and name. src/zkserver/pod/pod_restore.c describes how the Job and pod 0 cooperate. */}}

{{/* A Job's pod template is immutable, so another template needs another name. A Job's name has at most 63 characters. */}}
{{- define "paddock.restore.name" -}}
{{ include "paddock.name" . | trunc 45 | trimSuffix "-" }}-restore-{{ include "paddock.restore.pod" . | sha256sum | trunc 8 }}
{{- end -}}

{{- define "paddock.restore.pod" -}}
{{- $from := .Values.restore.from }}
{{- $backup := .Values.backup }}
{{- $claim := "" }}
{{- if contains ":" $from }}
{{- include "paddock.rclone.check" (list . "restore.from" $from) }}
{{- else if regexMatch "^[a-z0-9]([a-z0-9.-]*[a-z0-9])?(/[^\r\n]*)?$" $from }}
{{- $claim = splitList "/" $from | first }}
{{- $from = printf "/backups%s" (trimPrefix $claim $from) }}
{{- else }}
{{- fail "restore.from must be REMOTE:PATH, or the name of a PersistentVolumeClaim with an optional /PATH" }}
{{- end -}}
metadata:
  {{- $labels := dict "app.kubernetes.io/name" "paddock-restore" "app.kubernetes.io/instance" .Release.Name }}
  labels: {{- merge $labels ($backup.podLabels | default dict) | toYaml | nindent 4 }}
  {{- with $backup.podAnnotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  restartPolicy: Never
  automountServiceAccountToken: false
  enableServiceLinks: false
  terminationGracePeriodSeconds: 1
  securityContext: {{- toYaml .Values.podSecurityContext | nindent 4 }}
  {{- /* Pods can share a ReadWriteOnce volume only on one node. */}}
  affinity:
    podAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        - topologyKey: kubernetes.io/hostname
          labelSelector:
            matchLabels: {statefulset.kubernetes.io/pod-name: {{ include "paddock.name" . }}-0}
  {{- if not $claim }}
  initContainers: {{- include "paddock.rclone.initContainer" . | nindent 4 }}
  {{- end }}
  containers:
    - name: restore
      {{- include "paddock.image" . | nindent 6 }}
      {{- include "paddock.containerSecurity" . | nindent 6 }}
      command:
        - sh
        - -euc
        - |
          dir=/data/restore-job/$JOB_NAME
          echo "waiting until pod 0 has checked all volumes"
          while [ ! -e /data/conf/zoo.cfg ] && [ ! -d "$dir" ]; do sleep 1; done
          if [ -e /data/conf/zoo.cfg ] || [ -e "$dir/version-2" ]; then
              echo "the ensemble already has data: nothing is restored"
              exit 0
          fi
          work=$(mktemp -d "$dir/partial.XXXXXX")
          trap 'rm -rf "$work" || true' EXIT
          zkcli fetch-backup "$1" "$work/backup.gz"
          zktool recover --to "$work/data" "$work/backup.gz"
          mv "$work/data/version-2" "$dir"
        - restore
        - {{ quote $from }}
      env:
        - name: JOB_NAME
          valueFrom:
            fieldRef: {fieldPath: "metadata.labels['job-name']"}
        {{- if $claim }}
        - {name: PATH, value: "/opt/paddock/bin:/usr/bin"}
        {{- else }}
        {{- include "paddock.rclone.env" . | nindent 8 }}
        {{- end }}
        {{- with $backup.env }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      volumeMounts:
        - {name: data, mountPath: /data}
        {{- if $claim }}
        - {name: backups, mountPath: /backups, readOnly: true}
        {{- else }}
        {{- include "paddock.rclone.volumeMounts" . | nindent 8 }}
        {{- end }}
        {{- with $backup.volumeMounts }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- /* zktool loads the whole tree. The request is small, because only the node of pod 0 can run this pod. */}}
      resources:
        requests: {cpu: 10m, memory: 32Mi}
        {{- with (.Values.resources | default dict).limits }}
        limits: {{- toYaml . | nindent 10 }}
        {{- end }}
  volumes:
    - name: data
      persistentVolumeClaim: {claimName: data-{{ include "paddock.name" . }}-0}
    {{- if $claim }}
    - name: backups
      persistentVolumeClaim: {claimName: {{ quote $claim }}, readOnly: true}
    {{- else }}
    {{- include "paddock.rclone.volumes" . | nindent 4 }}
    {{- end }}
    {{- with $backup.volumes }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  {{- with .Values.tolerations }}
  tolerations: {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with .Values.image.pullSecrets }}
  imagePullSecrets: {{- toYaml . | nindent 4 }}
  {{- end }}
{{- end -}}
