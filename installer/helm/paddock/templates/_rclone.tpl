{{/* Defines what a pod needs to let zkcli reach an rclone remote. The Paddock image has neither rclone nor CA
certificates, so an init container copies both from rclone's image. That binary is statically linked. */}}

{{/* Fails unless a pod can use a remote. Takes a list: the root context, the name of the value, and the remote.
The messages do not repeat the remote, because a rejected one can contain credentials. */}}
{{- define "paddock.rclone.check" -}}
{{- $rclone := (index . 0).Values.rclone }}
{{- $name := index . 1 }}
{{- $remote := index . 2 }}
{{- if or (not (regexMatch "^\\w[\\w.+@ -]*:[^\r\n]*$" $remote)) (contains "://" $remote) }}
{{- fail (printf "%s must be REMOTE:PATH, with a remote from rclone.conf, not a URL or connection string" $name) }}
{{- else if not $rclone.secret }}
{{- fail (printf "%s needs rclone.secret, a secret with the key rclone.conf" $name) }}
{{- end }}
{{- end -}}

{{/* An item of initContainers. */}}
{{- define "paddock.rclone.initContainer" -}}
- name: copy-rclone
  image: {{ .Values.rclone.image | quote }}
  command: [cp, /usr/local/bin/rclone, /etc/ssl/certs/ca-certificates.crt, /opt/rclone]
  {{- include "paddock.containerSecurity" . | nindent 2 }}
  volumeMounts:
    - {name: rclone, mountPath: /opt/rclone}
  resources:
    requests: {cpu: 10m, memory: 32Mi}
    limits: {memory: 256Mi}
{{- end -}}

{{/* Items of the pod's volumes. rclone-tmp holds a whole backup, so it is not in memory. */}}
{{- define "paddock.rclone.volumes" -}}
- {name: rclone, emptyDir: {}}
- {name: rclone-tmp, emptyDir: {}}
- name: rclone-config
  secret: {secretName: {{ .Values.rclone.secret | quote }}, defaultMode: 288}  # 0440
{{- end -}}

{{/* Items of volumeMounts, for the container that runs zkcli. */}}
{{- define "paddock.rclone.volumeMounts" -}}
- {name: rclone, mountPath: /opt/rclone, readOnly: true}
- {name: rclone-tmp, mountPath: /tmp}
- {name: rclone-config, mountPath: /etc/paddock/rclone, readOnly: true}
{{- end -}}

{{/* Items of env, for the same container. SSL_CERT_DIR adds the CA certificates in the secret to the public ones. */}}
{{- define "paddock.rclone.env" -}}
- {name: PATH, value: "/opt/rclone:/opt/paddock/bin:/usr/bin"}
- {name: HOME, value: /tmp}
- {name: TMPDIR, value: /tmp}
- {name: RCLONE_CONFIG, value: /etc/paddock/rclone/rclone.conf}
- {name: SSL_CERT_FILE, value: /opt/rclone/ca-certificates.crt}
- {name: SSL_CERT_DIR, value: /etc/paddock/rclone}
{{- end -}}
