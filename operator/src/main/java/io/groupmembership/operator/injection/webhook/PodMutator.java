package io.groupmembership.operator.injection.webhook;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.LocalObjectReference;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.groupmembership.operator.certificate.ClusterCertificates;
import io.groupmembership.operator.injection.annotations.MemberPod;
import io.groupmembership.operator.injection.sidecar.InjectionPlan;
import io.groupmembership.operator.injection.sidecar.SidecarContainer;
import io.groupmembership.operator.injection.sidecar.SidecarIdentity;
import io.groupmembership.operator.injection.sidecar.SidecarResources;
import io.groupmembership.operator.injection.whileleader.LauncherInjection;
import io.groupmembership.operator.injection.whileleader.PodTrial;
import io.groupmembership.operator.injection.whileleader.WhileLeaderOptions;
import io.groupmembership.operator.kubernetes.ClusterKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;

/**
 * Converts a plan to a JSON patch (RFC 6902). For a new pod, it adds the sidecar and what that needs, and replaces
 * nothing but probes, preStop hooks and the pod's own resources. It is based on the original JSON, so fields that our
 * model does not know are kept.
 */
final class PodMutator {
    private static final ObjectMapper JSON = new ObjectMapper();

    private PodMutator() {}

    /** @param pod as sent by the API server */
    static ArrayNode patch(JsonNode pod, InjectionPlan plan) {
        ArrayNode patch = JSON.createArrayNode();
        Container sidecar = SidecarContainer.of(plan);

        List<Volume> volumes = new ArrayList<>(plan.identity().volume().stream().toList());
        plan.whileLeader().ifPresent(run -> {
            volumes.add(LauncherInjection.volume());
            run.trial().ifPresent(_ -> volumes.add(PodTrial.volume()));
            run.commands().volume().ifPresent(volumes::add);
            addLauncher(patch, pod, run);
        });
        prepend(patch, pod, "/spec/initContainers", List.of(sidecar));
        append(patch, pod, "/spec/hostAliases", plan.nodesAlias().stream().toList());
        append(patch, pod, "/spec/volumes", volumes);
        addPullSecrets(patch, pod, plan);
        plan.podResources().forEach((path, amount) -> add(patch, "/spec/resources/" + path, JSON.valueToTree(amount)));
        if (pod.path("metadata").path("annotations").isObject()) {
            for (Map.Entry<String, String> entry : plan.annotations().entrySet()) {
                add(patch, "/metadata/annotations/" + escaped(entry.getKey()), JSON.valueToTree(entry.getValue()));
            }
        } else {
            add(patch, "/metadata/annotations", JSON.valueToTree(plan.annotations()));
        }
        return patch;
    }

    static ArrayNode raiseCpu(JsonNode pod) {
        ArrayNode patch = JSON.createArrayNode();
        for (String kind : List.of("limits", "requests")) {
            add(patch, sidecarPath(pod) + "/resources/" + kind + "/cpu", JSON.valueToTree(SidecarResources.MIN_CPU));
        }
        return patch;
    }

    static void restoreRestartPolicy(ArrayNode patch, JsonNode pod) {
        add(patch, sidecarPath(pod) + "/restartPolicy", JSON.valueToTree("Always"));
    }

    private static String sidecarPath(JsonNode pod) {
        return "/spec/initContainers/"
                + pod.at("/spec/initContainers")
                        .valueStream()
                        .map(one -> one.path("name").asText())
                        .toList()
                        .indexOf(MemberPod.SIDECAR_NAME);
    }

    /** Points the sidecar and its CAs at the cluster of the pod's new namespace. */
    static ArrayNode patch(JsonNode pod, RestoredPod restored) {
        ArrayNode patch = JSON.createArrayNode();
        ClusterKey now = restored.cluster();
        restored.former().ifPresent(former -> {
            Map<String, String> texts = Map.of(
                    former.clientUrl("http"),
                    now.clientUrl("http"),
                    former.clientUrl("https"),
                    now.clientUrl("https"),
                    ClusterCertificates.bundleName(former.namespace(), former.name()),
                    ClusterCertificates.bundleName(now.namespace(), now.name()));
            replaceIn(patch, pod, "/spec/initContainers", MemberPod.SIDECAR_NAME, texts);
            replaceIn(patch, pod, "/spec/volumes", SidecarIdentity.VOLUME, texts);
        });
        return patch;
    }

    private static void replaceIn(ArrayNode patch, JsonNode pod, String list, String name, Map<String, String> texts) {
        for (int i = 0; i < pod.at(list).size(); i++) {
            if (pod.at(list + "/" + i + "/name").asText().equals(name)) {
                replace(patch, pod.at(list).get(i), list + "/" + i, texts);
            }
        }
    }

    private static void replace(ArrayNode patch, JsonNode value, String path, Map<String, String> texts) {
        if (value.isArray()) {
            for (int i = 0; i < value.size(); i++) {
                replace(patch, value.get(i), path + "/" + i, texts);
            }
        } else if (value.isObject()) {
            value.properties()
                    .forEach(field -> replace(patch, field.getValue(), path + "/" + escaped(field.getKey()), texts));
        } else if (texts.containsKey(value.asText())) {
            patch.addObject().put("op", "replace").put("path", path).put("value", texts.get(value.asText()));
        }
    }

    /**
     * Appends to the pod's own pull secrets, or to those of the service account, which the API server has already added
     * to a pod without any.
     */
    private static void addPullSecrets(ArrayNode patch, JsonNode pod, InjectionPlan plan) {
        String path = "/spec/imagePullSecrets";
        List<LocalObjectReference> missing = plan.pullSecrets().stream()
                .filter(secret -> pod.at(path)
                        .valueStream()
                        .noneMatch(one -> one.path("name").asText().equals(secret.getName())))
                .toList();
        append(patch, pod, path, missing);
    }

    private static void addLauncher(ArrayNode patch, JsonNode pod, WhileLeaderOptions run) {
        for (int i = 0; i < pod.at("/spec/containers").size(); i++) {
            String path = "/spec/containers/" + i;
            String name = pod.at(path + "/name").asText();
            if (run.containers().contains(name)) {
                List<String> hook = run.hooks().arguments().getOrDefault(name, List.of());
                List<String> words = new ArrayList<>(LauncherInjection.commandPrefix(
                        run.probes().atStart().getOrDefault(name, List.of()), hook, run.commands()));
                words.addAll(run.entryPoints().getOrDefault(name, List.of()));
                prepend(patch, pod, path + "/command", words);
                if (!hook.isEmpty()) {
                    add(
                            patch,
                            path + "/lifecycle/preStop",
                            JSON.valueToTree(Map.of("exec", Map.of("command", LauncherInjection.command(hook)))));
                }
            }
            if (run.probes().rewritten().containsKey(name)) {
                List<VolumeMount> mounts = new ArrayList<>(List.of(LauncherInjection.mount(true)));
                run.commands()
                        .mount()
                        .filter(_ -> run.containers().contains(name))
                        .ifPresent(mounts::add);
                append(patch, pod, path + "/volumeMounts", mounts);
                run.probes()
                        .rewritten()
                        .getOrDefault(name, Map.of())
                        .forEach((field, probe) -> add(patch, path + "/" + field, JSON.valueToTree(probe)));
                if (pod.at(path + "/startupProbe").isObject()) {
                    patch.addObject().put("op", "remove").put("path", path + "/startupProbe");
                }
            }
        }
    }

    private static void prepend(ArrayNode patch, JsonNode pod, String path, List<?> items) {
        insert(patch, pod, path, items, Integer::toString);
    }

    private static void append(ArrayNode patch, JsonNode pod, String path, List<?> items) {
        insert(patch, pod, path, items, _ -> "-");
    }

    /** Creates the list if the pod has none. */
    private static void insert(ArrayNode patch, JsonNode pod, String path, List<?> items, IntFunction<String> place) {
        if (pod.at(path).isEmpty() && !items.isEmpty()) {
            add(patch, path, JSON.valueToTree(items));
            return;
        }
        for (int i = 0; i < items.size(); i++) {
            add(patch, path + "/" + place.apply(i), JSON.valueToTree(items.get(i)));
        }
    }

    static void add(ArrayNode patch, String path, JsonNode value) {
        ObjectNode operation = patch.addObject();
        operation.put("op", "add").put("path", path).set("value", value);
    }

    /** Escapes a key for a path, see RFC 6901. */
    static String escaped(String key) {
        return key.replace("~", "~0").replace("/", "~1");
    }
}
