{{- /*
Adds labels and annotations to an object's metadata: (list METADATA LABELS ANNOTATIONS). Those that it has stay. Prints
nothing.
*/ -}}
{{- define "groupmembership.metadata" -}}
{{- $metadata := first . -}}
{{- range $field, $more := dict "labels" (index . 1) "annotations" (index . 2) -}}
{{- with $more -}}{{- $_ := set $metadata $field (merge dict (get $metadata $field | default dict) .) -}}{{- end -}}
{{- end -}}
{{- end -}}
