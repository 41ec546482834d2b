{{/* Decides whether the release has a NetworkPolicy.

A policy can only allow, and policies add up. One that closes the ports between servers therefore opens the others, even
in a namespace that denies all ingress. Each condition below is not empty if it holds. */}}

{{/* The settings that the server gets from -D options in `env` and from `config`, in lower case, as JSON. */}}
{{- define "paddock.policy.settings" -}}
{{- $settings := dict }}
{{- range $variable := list
  "JAVA_TOOL_OPTIONS" "JDK_JAVA_OPTIONS" "JAVA_OPTS" "KAFKA_OPTS" "EXTRA_ARGS" "SERVER_JVMFLAGS" "JVMFLAGS" "_JAVA_OPTIONS" }}
{{- $options := "" }}
{{- range $.Values.env }}{{ if eq .name $variable }}{{ $options = toString .value }}{{ end }}{{ end }}
{{- range regexFindAll "-Dzookeeper\\.[^\\s=]+=\\S*" $options -1 }}
{{- $option := trimPrefix "-Dzookeeper." . | splitn "=" 2 }}
{{- $_ := set $settings $option._0 (lower $option._1) }}
{{- end }}
{{- end }}
{{- range $key, $value := .Values.config }}
{{- $_ := set $settings $key (toString $value | trim | lower) }}
{{- end }}
{{- toJson $settings }}
{{- end -}}

{{/* Every client port that other pods reach needs a login or a certificate. One scheme is enough for a client, and anyone
passes `ip`, or `digest` without a list of users. */}}
{{- define "paddock.policy.clientsAuthenticate" -}}
{{- $settings := include "paddock.policy.settings" . | fromJson }}
{{- $schemes := get $settings "enforce.auth.schemes" | nospace | splitList "," | compact }}
{{- $unchecked := without $schemes "sasl" "x509" }}
{{- if get $settings "enforce.auth.digestUsers" }}{{ $unchecked = without $unchecked "digest" }}{{ end }}
{{- $needsSasl := eq (get $settings "sessionRequireClientSASLAuth") "true" }}
{{- $needsLogin := and (eq (get $settings "enforce.auth.enabled") "true") $schemes (not $unchecked) }}
{{- $needsCertificate := and (not (include "paddock.hasPlainPort" .)) (has (get $settings "ssl.clientAuth") (list "" "need")) }}
{{- if or $needsSasl $needsLogin $needsCertificate }}true{{ end }}
{{- end -}}

{{/* The ports between servers need a certificate or SASL. */}}
{{- define "paddock.policy.serversAuthenticate" -}}
{{- $settings := include "paddock.policy.settings" . | fromJson }}
{{- $needsTls := and .Values.tls.secret (eq .Values.tls.servers "require") }}
{{- $needsCertificate := and $needsTls (has (get $settings "ssl.quorum.clientAuth") (list "" "need")) }}
{{- if or $needsCertificate (eq (get $settings "quorum.auth.serverRequireSasl") "true") }}true{{ end }}
{{- end -}}

{{/* The release has a policy. Fails rather than ignore extraPeers. After --reuse-values, networkPolicy may be missing. */}}
{{- define "paddock.policy.isEnabled" -}}
{{- $policy := .Values.networkPolicy | default dict }}
{{- if kindIs "bool" $policy.enabled }}
{{- if $policy.enabled }}true
{{- else if $policy.extraPeers }}
{{- fail "networkPolicy.extraPeers has no effect, because networkPolicy.enabled is false" }}
{{- end }}
{{- else if include "paddock.policy.clientsAuthenticate" . }}
{{- if or $policy.extraPeers (not (include "paddock.policy.serversAuthenticate" .)) }}true{{ end }}
{{- else if $policy.extraPeers }}
{{- fail (print "networkPolicy.extraPeers needs the NetworkPolicy, which would open a client port without authentication to every "
  "source: set networkPolicy.enabled=true to accept that, require authentication, or remove extraPeers") }}
{{- end }}
{{- end -}}

{{/* The number of the admin port, if it would show other pods without a login what the client ports deny them. */}}
{{- define "paddock.policy.exposedAdminPort" -}}
{{- $settings := include "paddock.policy.settings" . | fromJson }}
{{- $needsCertificate := and (eq (get $settings "admin.forceHttps") "true") (eq (get $settings "admin.needClientAuth") "true") }}
{{- if and (get $settings "admin.serverAddress") (not $needsCertificate) (include "paddock.policy.clientsAuthenticate" .) }}
{{- get $settings "admin.serverPort" | default "8080" }}
{{- end }}
{{- end -}}
