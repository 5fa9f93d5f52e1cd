package io.groupmembership.e2e.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;

/** Changes pods as the webhook of a service mesh does. Its proxy intercepts no traffic. */
final class ProxyInjector {
    enum Mesh {
        /**
         * The proxy is the last container, and answers the HTTP probes of all others. As in older releases of Istio,
         * that includes the ports that the pod excludes.
         */
        ISTIO("istio-proxy"),
        /** The proxy is the first container, as in Linkerd without native sidecars. */
        LINKERD("linkerd-proxy");

        final String proxy;

        Mesh(String proxy) {
            this.proxy = proxy;
        }
    }

    private static final int PROXY_PORT = 15020;
    private static final Map<String, String> PROBES =
            Map.of("readinessProbe", "readyz", "livenessProbe", "livez", "startupProbe", "startupz");

    private final Mesh mesh;

    ProxyInjector(Mesh mesh) {
        this.mesh = mesh;
    }

    void inject(JsonNode pod) {
        if (!optsOut(pod.get("metadata"))) {
            change((ObjectNode) pod.get("spec"));
        }
    }

    private boolean optsOut(JsonNode meta) {
        return switch (mesh) {
            case ISTIO -> meta.at("/labels/sidecar.istio.io~1inject").asText().equals("false");
            case LINKERD -> meta.at("/annotations/linkerd.io~1inject").asText().equals("disabled");
        };
    }

    private void change(ObjectNode spec) {
        StringBuilder pages = new StringBuilder();
        for (String kind : List.of("initContainers", "containers")) {
            for (JsonNode container : spec.path(kind)) {
                String name = container.get("name").asText();
                PROBES.forEach((probe, page) -> {
                    if (mesh == Mesh.ISTIO && container.path(probe).get("httpGet") instanceof ObjectNode request) {
                        String path = "/app-health/" + name + "/" + page;
                        request.put("port", PROXY_PORT).put("path", path);
                        pages.append("mkdir -p /tmp/app-health/")
                                .append(name)
                                .append("; : >/tmp")
                                .append(path)
                                .append("; ");
                    }
                });
            }
        }
        ArrayNode containers = (ArrayNode) spec.get("containers");
        ObjectNode proxy = containers
                .insertObject(mesh == Mesh.ISTIO ? containers.size() : 0)
                .put("name", mesh.proxy)
                .put("image", Kubernetes.get().applicationImage())
                .put("imagePullPolicy", "IfNotPresent");
        proxy.putArray("command").add("sh").add("-c").add(pages + "exec httpd -f -p " + PROXY_PORT + " -h /tmp");
    }
}
