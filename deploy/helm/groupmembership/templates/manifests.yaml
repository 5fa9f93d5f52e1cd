{{- /*
The directories manifests, network-policies and preempting are links to deploy/kustomize. This template inserts the values and the
release's namespace. It omits the Namespace, which helm creates, and the CRDs, which have their own chart.
*/ -}}
{{- $texts := list -}}
{{- range $path, $_ := .Files.Glob "manifests/*.yaml" -}}{{- $texts = append $texts ($.Files.Get $path) -}}{{- end -}}
{{- if not $texts -}}
{{- fail "this copy of the chart has lost its symbolic links, as in a GitRepository of Flux: install the packaged chart, or use kustomize as docs/install-operator.md describes" -}}
{{- end -}}
{{- if .Values.networkPolicies.enabled -}}
{{- range $path, $_ := .Files.Glob "network-policies/*.yaml" -}}{{- $texts = append $texts ($.Files.Get $path) -}}{{- end -}}
{{- end -}}
{{- if (.Values.priorityClass).preempting -}}{{- $texts = append $texts (.Files.Get "preempting/priority-class.yaml") -}}{{- end -}}
{{- $omitted := list "Namespace" "Kustomization" "Component" -}}
{{- if semverCompare "<1.30.0-0" .Capabilities.KubeVersion.Version -}}
{{- $omitted = concat $omitted (list "ValidatingAdmissionPolicy" "ValidatingAdmissionPolicyBinding") -}}
{{- end -}}
{{- /* with --reuse-values from an older release, there are no values rbac and priorityClass */ -}}
{{- if eq (toString (.Values.rbac).create) "false" -}}
{{- $omitted = concat $omitted (list "ClusterRole" "ClusterRoleBinding" "Role" "RoleBinding") -}}
{{- end -}}
{{- if eq (toString (.Values.priorityClass).create) "false" -}}
{{- if .Values.priorityClass.preempting -}}{{- fail "priorityClass.preempting: needs priorityClass.create" -}}{{- end -}}
{{- $omitted = append $omitted "PriorityClass" -}}
{{- end -}}
{{- $watched := .Values.watchNamespaces -}}
{{- range .Values.clusterNamespaces -}}
{{- if and $watched (not (has . $watched)) -}}{{- fail (printf "clusterNamespaces: %s must be in watchNamespaces too" .) -}}{{- end -}}
{{- end -}}
{{- $hosting := .Values.clusterNamespaces | default $watched -}}
{{- $boundIn := dict "groupmembership-operator" $watched "groupmembership-webhook" $watched "groupmembership-operator-hosting" $hosting -}}
{{- range $text := $texts -}}
{{- range $document := splitList "\n---\n" $text -}}
{{- $object := fromYaml (replace "groupmembership-system" $.Release.Namespace $document) -}}
{{- if not (and $object.kind $object.apiVersion) -}}{{- fail (printf "not an object: %s: %s" $object.Error $document) -}}{{- end -}}
{{- if eq $object.kind "Deployment" -}}
{{- $values := get $.Values (trimPrefix "groupmembership-" $object.metadata.name) -}}
{{- include "groupmembership.deployment" (dict "root" $ "deployment" $object "values" $values) -}}
{{- else if and (eq $object.kind "NetworkPolicy") (eq $object.metadata.name "groupmembership-api-server") -}}
{{- $ports := list -}}
{{- range $.Values.networkPolicies.apiServerPorts -}}{{- $ports = append $ports (dict "port" . "protocol" "TCP") -}}{{- end -}}
{{- $_ := set (first $object.spec.egress) "ports" $ports -}}
{{- else if and (eq $object.kind "NetworkPolicy") (eq $object.metadata.name "groupmembership-webhook") -}}
{{- $_ := set (first (first $object.spec.ingress).ports) "port" (int $.Values.webhook.port) -}}
{{- end -}}
{{- $objects := has $object.kind $omitted | ternary list (list $object) -}}
{{- if dig "metadata" "annotations" "helm.sh/resource-policy" "" $object | and $objects -}}
{{- /* another release may have it, or have left it behind: Helm would then refuse to install this one */ -}}
{{- $there := dig "metadata" "annotations" dict (lookup $object.apiVersion $object.kind "" $object.metadata.name) -}}
{{- $owner := printf "%s/%s" (get $there "meta.helm.sh/release-namespace") (get $there "meta.helm.sh/release-name") -}}
{{- if not (has $owner (list "/" (printf "%s/%s" $.Release.Namespace $.Release.Name))) -}}{{- $objects = list -}}{{- end -}}
{{- end -}}
{{- if eq $object.kind "MutatingWebhookConfiguration" -}}
{{- range $object.webhooks -}}
{{- $requirements := $.Values.allowKubeSystem | default false | ternary list .namespaceSelector.matchExpressions -}}
{{- if $watched -}}
{{- $requirements = append $requirements (dict "key" "kubernetes.io/metadata.name" "operator" "In" "values" $watched) -}}
{{- end -}}
{{- $_ := set . "namespaceSelector" (empty $requirements | ternary dict (dict "matchExpressions" $requirements)) -}}
{{- end -}}
{{- else if and $objects (eq $object.kind "ClusterRoleBinding") (get $boundIn $object.metadata.name) -}}
{{- /* the same rights, but only in these namespaces */ -}}
{{- $objects = list -}}
{{- range get $boundIn $object.metadata.name -}}
{{- $metadata := dict "name" (printf "%s-watched" $object.metadata.name) "namespace" . -}}
{{- $objects = append $objects (merge (dict "kind" "RoleBinding" "metadata" $metadata) $object) -}}
{{- end -}}
{{- end -}}
{{- range $objects -}}
{{- include "groupmembership.metadata" (list .metadata $.Values.commonLabels $.Values.commonAnnotations) }}
---
{{ toYaml . }}
{{- end -}}
{{- end -}}
{{- end }}
