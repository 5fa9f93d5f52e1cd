{{- /*
Puts the values into a Deployment of the manifests: (dict "root" $ "deployment" DEPLOYMENT "values" VALUES). Prints nothing.
*/ -}}
{{- define "groupmembership.deployment" -}}
{{- $image := .root.Values.image -}}
{{- $separator := empty $image.flatNames | ternary "/" "-" -}}
{{- $prefix := empty $image.registry | ternary "groupmembership/" (printf "%s/groupmembership%s" $image.registry $separator) -}}
{{- $tag := $image.tag | default .root.Chart.AppVersion -}}
{{- $spec := .deployment.spec.template.spec -}}
{{- $container := first $spec.containers -}}
{{- $_ := set .deployment.spec "replicas" .values.replicas -}}
{{- $_ := set $container "image" ($image.operator | default (printf "%soperator:%s" $prefix $tag)) -}}
{{- $_ := set $container "imagePullPolicy" ($image.pullPolicy | default (or $image.operator $image.registry | empty | ternary "Never" "IfNotPresent")) -}}
{{- $_ := set $container "resources" .values.resources -}}
{{- range $part := list "node" "sidecar" -}}
{{- if or (get $image $part) $image.registry $image.tag -}}
{{- $reference := get $image $part | default (printf "%s%s:%s" $prefix $part $tag) -}}
{{- $variable := dict "name" (printf "GM_%s_IMAGE" (upper $part)) "value" $reference -}}
{{- $_ := set $container "env" (append $container.env $variable) -}}
{{- end -}}
{{- end -}}
{{- with $image.pullSecrets -}}
{{- $names := list -}}
{{- range . -}}{{- $names = append $names .name -}}{{- end -}}
{{- $_ := set $container "env" (append $container.env (dict "name" "GM_IMAGE_PULL_SECRETS" "value" (join "," $names))) -}}
{{- end -}}
{{- with .root.Values.watchNamespaces -}}
{{- $_ := set $container "env" (append $container.env (dict "name" "GM_WATCH_NAMESPACES" "value" (join "," .))) -}}
{{- end -}}
{{- with .root.Values.clusterNamespaces -}}
{{- $_ := set $container "env" (append $container.env (dict "name" "GM_CLUSTER_NAMESPACES" "value" (join "," .))) -}}
{{- end -}}
{{- if .root.Values.allowKubeSystem -}}
{{- $_ := set $container "env" (append $container.env (dict "name" "GM_ALLOW_KUBE_SYSTEM" "value" "true")) -}}
{{- end -}}
{{- range $variable := .values.env -}}
{{- range $container.env -}}
{{- if eq .name $variable.name -}}{{- fail (printf "%s.env: %s is already set" $container.name .name) -}}{{- end -}}
{{- end -}}
{{- $_ := set $container "env" (append $container.env $variable) -}}
{{- end -}}
{{- with $image.pullSecrets -}}{{- $_ := set $spec "imagePullSecrets" . -}}{{- end -}}
{{- $pod := .deployment.spec.template.metadata -}}
{{- /* the manifests' own annotations are only defaults */ -}}
{{- range $name, $_ := merge dict (.values.podAnnotations | default dict) (.root.Values.commonAnnotations | default dict) -}}{{- $_ := unset $pod.annotations $name -}}{{- end -}}
{{- include "groupmembership.metadata" (list $pod .values.podLabels .values.podAnnotations) -}}
{{- include "groupmembership.metadata" (list $pod .root.Values.commonLabels .root.Values.commonAnnotations) -}}
{{- with .values.affinity -}}{{- $_ := set $spec "affinity" . -}}{{- end -}}
{{- with .values.nodeSelector -}}{{- $_ := set $spec "nodeSelector" (merge dict . $spec.nodeSelector) -}}{{- end -}}
{{- with .values.tolerations -}}{{- $_ := set $spec "tolerations" . -}}{{- end -}}
{{- if eq (toString (.root.Values.priorityClass).create) "false" -}}{{- $_ := unset $spec "priorityClassName" -}}{{- end -}}
{{- if (.root.Values.priorityClass).preempting -}}{{- $_ := set $spec "priorityClassName" "groupmembership-preempting" -}}{{- end -}}
{{- with .values.priorityClassName -}}{{- $_ := set $spec "priorityClassName" . -}}{{- end -}}
{{- with .values.port -}}
{{- range $container.env -}}
{{- if eq .name "QUARKUS_HTTP_SSL_PORT" -}}{{- $_ := set . "value" (int $.values.port | toString) -}}{{- end -}}
{{- end -}}
{{- range $container.ports -}}
{{- if eq .name "https" -}}{{- $_ := set . "containerPort" (int $.values.port) -}}{{- end -}}
{{- end -}}
{{- end -}}
{{- if .values.hostNetwork -}}
{{- if eq (int .values.port) 10250 -}}{{- fail "webhook.port: with webhook.hostNetwork, 10250 is the kubelet's" -}}{{- end -}}
{{- $_ := set $spec "hostNetwork" true -}}
{{- $_ := set $spec "dnsPolicy" "ClusterFirstWithHostNet" -}}
{{- /* a machine has each port only once: the old pod must end before the new one starts */ -}}
{{- $_ := set .deployment.spec.strategy "rollingUpdate" (dict "maxUnavailable" 1 "maxSurge" 0) -}}
{{- end -}}
{{- end -}}
