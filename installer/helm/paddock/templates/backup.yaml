{{- /* Runs zkcli backup-job on a schedule. */ -}}
{{- $backup := .Values.backup }}
{{- if $backup.enabled }}
{{- if eq (empty $backup.remote) (empty $backup.existingClaim) }}
{{- fail "backup.enabled needs exactly one of backup.remote and backup.existingClaim" }}
{{- else if $backup.remote }}
{{- include "paddock.rclone.check" (list . "backup.remote" $backup.remote) }}
{{- end }}
{{- $fields := list }}
{{- range list "[0-5]?\\d" "[01]?\\d|2[0-3]" "0?[1-9]|[12]\\d|3[01]"
  "0?[1-9]|1[0-2]|jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec" "0?[0-6]|sun|mon|tue|wed|thu|fri|sat" }}
{{- $range := printf "([*?]|(%s)(-(%s))?)(/[1-9]\\d*)?" . . }}
{{- $fields = append $fields (printf "%s(,%s)*" $range $range) }}
{{- end }}
{{- if not (regexMatch (printf "^((?i:%s)|@(hourly|daily|midnight|weekly|monthly|yearly|annually))$" (join " +" $fields)) $backup.schedule) }}
{{- fail "backup.schedule must be a cron schedule, such as \"0 3 * * *\" or @daily" }}
{{- end }}
{{- $numbers := dict "jan" 1 "feb" 2 "mar" 3 "apr" 4 "may" 5 "jun" 6 "jul" 7 "aug" 8 "sep" 9 "oct" 10 "nov" 11 "dec" 12
  "sun" 0 "mon" 1 "tue" 2 "wed" 3 "thu" 4 "fri" 5 "sat" 6 }}
{{- range regexFindAll "\\w+-\\w+" (lower $backup.schedule) -1 }}
{{- $ends := split "-" . }}
{{- if gt (dig $ends._0 (atoi $ends._0) $numbers) (dig $ends._1 (atoi $ends._1) $numbers) }}
{{- fail (printf "backup.schedule has the reversed range %s: write a list instead, such as sat,sun or 22-23,0-2" .) }}
{{- end }}
{{- end }}
{{- /* The certificate always covers the pods' names, but not necessarily the service's name. */}}
{{- $servers := list }}
{{- range until (max .Values.replicas 1 | int) }}
{{- $port := empty $.Values.tls.secret | ternary 2181 2281 }}
{{- $servers = append $servers (printf "%s-%d.%s:%d" (include "paddock.name" $) . (include "paddock.domain" $) $port) }}
{{- end }}
apiVersion: batch/v1
kind: CronJob
metadata:
  # The name of a CronJob has at most 52 characters.
  name: {{ include "paddock.name" . | trunc 45 | trimSuffix "-" }}-backup
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "paddock.labels" . | nindent 4 }}
spec:
  schedule: {{ $backup.schedule | quote }}
  timeZone: Etc/UTC
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: {{ int $backup.backoffLimit }}
      activeDeadlineSeconds: {{ int $backup.activeDeadlineSeconds }}
      template:
        metadata:
          # The name differs from the servers', so the services and the disruption budget do not select this pod.
          {{- $labels := dict "app.kubernetes.io/name" "paddock-backup" "app.kubernetes.io/instance" .Release.Name }}
          labels: {{- merge $labels ($backup.podLabels | default dict) | toYaml | nindent 12 }}
          {{- with $backup.podAnnotations }}
          annotations: {{- toYaml . | nindent 12 }}
          {{- end }}
        spec:
          restartPolicy: Never
          automountServiceAccountToken: false
          enableServiceLinks: false
          securityContext: {{- toYaml .Values.podSecurityContext | nindent 12 }}
          {{- if $backup.remote }}
          initContainers: {{- include "paddock.rclone.initContainer" . | nindent 12 }}
          {{- end }}
          containers:
            - name: backup
              {{- include "paddock.image" . | nindent 14 }}
              {{- include "paddock.containerSecurity" . | nindent 14 }}
              command:
                - zkcli
                - -server
                - {{ join "," $servers | quote }}
                - --auth
                - /etc/paddock/superuser/auth
                {{- if .Values.tls.secret }}
                - --tls-ca
                - /etc/paddock/tls/ca.crt
                - --tls-cert
                - /etc/paddock/tls/tls.crt
                - --tls-key
                - /etc/paddock/tls/tls.key
                {{- end }}
                - backup-job
                {{- with $backup.keep }}
                - --keep
                - {{ int . | quote }}
                {{- end }}
                {{- /* With keep: 0, a default age would delete backups that are meant to stay. */}}
                {{- with dig "keepFor" (empty $backup.keep | ternary "" "14d") $backup }}
                - --keep-for
                - {{ quote . }}
                {{- end }}
                - {{ $backup.remote | default "/backups" | quote }}
              {{- if or $backup.remote $backup.env }}
              env:
                {{- if $backup.remote }}
                {{- include "paddock.rclone.env" . | nindent 16 }}
                {{- end }}
                {{- with $backup.env }}
                {{- toYaml . | nindent 16 }}
                {{- end }}
              {{- end }}
              volumeMounts:
                - {name: superuser, mountPath: /etc/paddock/superuser, readOnly: true}
                {{- if .Values.tls.secret }}
                - {name: tls, mountPath: /etc/paddock/tls, readOnly: true}
                {{- end }}
                {{- if $backup.remote }}
                {{- include "paddock.rclone.volumeMounts" . | nindent 16 }}
                {{- else }}
                - {name: backups, mountPath: /backups}
                {{- end }}
                {{- with $backup.volumeMounts }}
                {{- toYaml . | nindent 16 }}
                {{- end }}
              {{- with $backup.resources }}
              resources: {{- toYaml . | nindent 16 }}
              {{- end }}
          volumes:
            - name: superuser
              secret:
                secretName: {{ include "paddock.superuser" . | quote }}
                items: [{key: auth, path: auth}]
                defaultMode: 288  # 0440
            {{- with .Values.tls.secret }}
            - name: tls
              secret: {secretName: {{ quote . }}, defaultMode: 288}
            {{- end }}
            {{- if $backup.remote }}
            {{- include "paddock.rclone.volumes" . | nindent 12 }}
            {{- else }}
            - name: backups
              persistentVolumeClaim: {claimName: {{ $backup.existingClaim | quote }}}
            {{- end }}
            {{- with $backup.volumes }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          {{- with .Values.nodeSelector }}
          nodeSelector: {{- toYaml . | nindent 12 }}
          {{- end }}
          {{- with .Values.tolerations }}
          tolerations: {{- toYaml . | nindent 12 }}
          {{- end }}
          {{- with .Values.image.pullSecrets }}
          imagePullSecrets: {{- toYaml . | nindent 12 }}
          {{- end }}
{{- end }}
