package io.groupmembership.operator.injection;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.LocalObjectReference;
import io.fabric8.kubernetes.api.model.Volume;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;

/**
 * Converts a plan to a JSON patch (RFC 6902). The patch only adds things: init containers, volumes, the launcher, pull
 * secrets and annotations. It is based on the original JSON, so fields that our model does not know are kept.
 */
final class PodMutator {
    private static final ObjectMapper JSON = new ObjectMapper();

    private PodMutator() {}

    /** @param pod as sent by the API server */
    static ArrayNode patch(JsonNode pod, InjectionPlan plan) {
        ArrayNode patch = JSON.createArrayNode();
        Container sidecar = SidecarContainer.of(plan);
        List<Container> containers = new ArrayList<>(List.of(sidecar));
        List<Volume> volumes = new ArrayList<>(plan.identity().volume().stream().toList());
        plan.whileLeader().ifPresent(run -> {
            containers.addFirst(Launcher.installer(sidecar));
            volumes.add(Launcher.volume());
            addLauncher(patch, pod, run.containers());
        });
        prepend(patch, pod, "/spec/initContainers", containers);
        append(patch, pod, "/spec/volumes", volumes);
        addPullSecrets(patch, pod, plan);
        if (pod.path("metadata").path("annotations").isObject()) {
            for (Map.Entry<String, String> entry : plan.annotations().entrySet()) {
                add(patch, "/metadata/annotations/" + escaped(entry.getKey()), JSON.valueToTree(entry.getValue()));
            }
        } else {
            add(patch, "/metadata/annotations", JSON.valueToTree(plan.annotations()));
        }
        return patch;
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

    private static void addLauncher(ArrayNode patch, JsonNode pod, List<String> containers) {
        for (int i = 0; i < pod.at("/spec/containers").size(); i++) {
            String path = "/spec/containers/" + i;
            if (containers.contains(pod.at(path + "/name").asText())) {
                prepend(patch, pod, path + "/command", Launcher.WORDS);
                append(patch, pod, path + "/volumeMounts", List.of(Launcher.mount()));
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

    private static void add(ArrayNode patch, String path, JsonNode value) {
        ObjectNode operation = patch.addObject();
        operation.put("op", "add").put("path", path).set("value", value);
    }

    /** Escapes a key for a path, see RFC 6901. */
    private static String escaped(String key) {
        return key.replace("~", "~0").replace("/", "~1");
    }
}
