{{- /* The volume at /var/lib/etcd-monitor. */ -}}
{{- define "etcd-monitor.stateVolume" -}}
{{- with .Values.persistence -}}
{{- if .hostPath -}}
{{- if ne $.Values.mode "host" }}{{ fail "persistence.hostPath needs mode: host, so that the pod stays on control-plane nodes" }}{{ end -}}
hostPath: {path: {{ .hostPath }}, type: DirectoryOrCreate}
{{- else if and (or .enabled .existingClaim) (le (int $.Values.replicas) 1) -}}
persistentVolumeClaim: {claimName: {{ .existingClaim | default (include "etcd-monitor.fullname" $) }}}
{{- else -}}
emptyDir: {}
{{- end -}}
{{- end -}}
{{- end }}

{{- /* The directory for backups, in the program's order of precedence. Empty: there is none. */ -}}
{{- define "etcd-monitor.backupDirectory" -}}
{{- $directory := dig "backup" "directory" "" (include "etcd-monitor.config" . | fromYaml) -}}
{{- range .Values.extraEnv }}{{ if and (eq .name "ETCD_MONITOR_BACKUP_DIRECTORY") .value }}{{ $directory = .value }}{{ end }}{{ end -}}
{{- range regexFindAll "--backup-directory[= ][^ ]+" (join " " .Values.extraArgs) -1 }}{{ $directory = substr 19 -1 . }}{{ end -}}
{{- $directory -}}
{{- end }}

{{- /* The directory for backups if it is not on a persistent volume, otherwise empty. */ -}}
{{- define "etcd-monitor.ephemeralBackupDirectory" -}}
{{- with $directory := include "etcd-monitor.backupDirectory" . -}}
{{- $volumes := dict "state" (include "etcd-monitor.stateVolume" $ | fromYaml) -}}
{{- range $.Values.extraVolumes }}{{ $_ := set $volumes .name . }}{{ end -}}
{{- $path := "" -}}
{{- $lasts := false -}}
{{- range prepend $.Values.extraVolumeMounts (dict "name" "state" "mountPath" "/var/lib/etcd-monitor") -}}
{{- $mount := printf "%s/" (clean .mountPath) -}}
{{- if and (hasPrefix $mount (printf "%s/" (clean $directory))) (gt (len $mount) (len $path)) -}}
{{- $volume := get $volumes .name | default dict -}}
{{- $path = $mount -}}
{{- $lasts = not (or (hasKey $volume "emptyDir") (hasKey $volume "ephemeral") (empty (omit $volume "name"))) -}}
{{- end -}}
{{- end -}}
{{- if not $lasts }}{{ $directory }}{{ end -}}
{{- end -}}
{{- end }}
