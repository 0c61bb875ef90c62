{{- define "kringle.labels" -}}
{app.kubernetes.io/name: kringle, app.kubernetes.io/instance: {{ .Release.Name | quote }}}
{{- end }}

{{- define "kringle.containerSecurity" -}}
allowPrivilegeEscalation: false
readOnlyRootFilesystem: true
capabilities: {drop: [ALL]}
{{- end }}
