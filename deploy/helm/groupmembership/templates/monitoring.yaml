{{- /*
Objects for the Prometheus operator (monitoring.coreos.com) and for Grafana's sidecar. The directory monitoring is a
link to deploy/monitoring, which has the alerts and the dashboard. The relabelings spell out their default action,
because Argo CD would report it as a difference.
*/ -}}
{{- $shared := dict -}}
{{- $labels := merge (dict "app.kubernetes.io/part-of" "groupmembership") .Values.monitoring.labels (.Values.commonLabels | default dict) -}}
{{- include "groupmembership.metadata" (list $shared $labels .Values.commonAnnotations) -}}
{{- if .Values.monitoring.podMonitors.enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: groupmembership-operator
  namespace: {{ .Release.Namespace }}
  {{- toYaml $shared | nindent 2 }}
spec:
  selector:
    matchLabels: {app.kubernetes.io/name: groupmembership-operator}
  podMetricsEndpoints:
    - port: http
      path: /q/metrics
      relabelings:
        - {action: replace, targetLabel: job, replacement: groupmembership-operator}
{{- range .Values.monitoring.podMonitors.clusters }}
{{- $secret := .secretName | default (printf "%s-metrics-tls" .name) }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ .name }}-nodes
  namespace: {{ .namespace }}
  {{- toYaml $shared | nindent 2 }}
spec:
  selector:
    matchLabels: {app.kubernetes.io/name: groupmembership-node, groupmembership.io/cluster: {{ .name }}}
  podMetricsEndpoints:
    - port: http
      path: /q/metrics
      {{- if ne .transport "plain" }}
      scheme: https
      tlsConfig:
        serverName: {{ .name }}.{{ .namespace }}.svc
        ca: {secret: {name: {{ $secret }}, key: ca.crt}}
        cert: {secret: {name: {{ $secret }}, key: tls.crt}}
        keySecret: {name: {{ $secret }}, key: tls.key}
      {{- end }}
      relabelings:
        - {action: replace, targetLabel: job, replacement: groupmembership}
        - {action: replace, targetLabel: gm_cluster, replacement: {{ .namespace }}/{{ .name }}}
{{- end }}
{{- end }}
{{- if .Values.monitoring.alerts.enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: groupmembership
  namespace: {{ .Release.Namespace }}
  {{- toYaml $shared | nindent 2 }}
spec: {{- .Files.Get "monitoring/alerts.yaml" | fromYaml | toYaml | nindent 2 }}
{{- end }}
{{- if .Values.monitoring.dashboard.enabled }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: groupmembership-dashboard
  namespace: {{ .Release.Namespace }}
  {{- merge (dict "labels" (dict "grafana_dashboard" "1")) $shared | toYaml | nindent 2 }}
data:
  groupmembership.json: |- {{- .Files.Get "monitoring/dashboard.json" | nindent 4 }}
{{- end }}
