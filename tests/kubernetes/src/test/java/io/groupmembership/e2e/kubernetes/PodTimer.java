package io.groupmembership.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import io.fabric8.kubernetes.client.informers.SharedIndexInformer;
import io.fabric8.kubernetes.client.readiness.Readiness;
import io.groupmembership.client.GroupWatch;
import io.groupmembership.e2e.client.NodeApi;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/** Creates and deletes pods, and takes their times by the machine's uptime, which its containers share. */
final class PodTimer implements AutoCloseable {
    /**
     * Seconds from a pod's creation until its application has started, it is ready, and it is a member; and from its
     * deletion until it is gone.
     *
     * @param member NaN for a pod without the label
     */
    record Times(double started, double ready, double member, double gone) {}

    private enum Moment {
        CREATED,
        READY,
        MEMBER,
        DELETED,
        GONE
    }

    private final Namespace namespace;
    private final String group;
    private final Map<String, Map<Moment, Double>> uptimes = new ConcurrentHashMap<>();
    private final GroupWatch members;
    private final SharedIndexInformer<Pod> informer;
    private int created;

    PodTimer(Namespace namespace, String cluster, String group) throws IOException, InterruptedException {
        this.namespace = namespace;
        this.group = group;
        NodeApi node = namespace.nodes(cluster).apis().getFirst();
        // a group that nobody has joined yet can't be watched
        String policy = "/v1/namespaces/" + namespace.name() + "/groups/" + group + "/policy";
        assertThat(node.put(policy, Map.of("misses", 3)).status()).isEqualTo(200);
        members = GroupWatch.ofNodes(List.of(node.base()), namespace.name(), group, node.client(), Optional::empty);
        members.onChange(view -> view.members().forEach(member -> note(member.memberId(), Moment.MEMBER)));
        informer = namespace.client().pods().inNamespace(namespace.name()).inform(new ResourceEventHandler<>() {
            @Override
            public void onAdd(Pod pod) {}

            @Override
            public void onUpdate(Pod before, Pod pod) {
                if (Readiness.isPodReady(pod)) {
                    note(pod.getMetadata().getName(), Moment.READY);
                }
            }

            @Override
            public void onDelete(Pod pod, boolean isStateUnknown) {
                note(pod.getMetadata().getName(), Moment.GONE);
            }
        });
    }

    static double uptime() {
        try {
            return seconds(Files.readString(Path.of("/proc/uptime")));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static double seconds(String uptime) {
        return Double.parseDouble(uptime.split(" ", 2)[0]);
    }

    /** Returns a pod as the API server would store it. Its application prints when it starts. */
    Pod pod(boolean isLabelled, String... annotations) {
        String manifest =
                """
                apiVersion: v1
                kind: Pod
                metadata: {name: timed, labels: {%s}, annotations: {%s}}
                spec:
                  containers:
                    - name: app
                      image: docker.io/library/busybox:1
                      command: [sh, -c, "trap 'exit 0' TERM; cat /proc/uptime; sleep infinity & wait"]
                      resources: {requests: {cpu: 10m}}
                """.formatted(isLabelled ? "groupmembership.io/group: " + group : "", String.join(",", annotations));
        return namespace
                .client()
                .pods()
                .inNamespace(namespace.name())
                .resource(namespace.client().getKubernetesSerialization().unmarshal(manifest, Pod.class))
                .dryRun()
                .create();
    }

    List<Times> startAndDelete(Pod template, int count) {
        List<String> pods = create("timed-", template, count);
        await(pods, Moment.READY);
        if (!template.getMetadata().getLabels().isEmpty()) {
            await(pods, Moment.MEMBER);
        }
        List<Double> starts = pods.stream()
                .map(pod -> seconds(namespace.kubectl("logs", pod, "-c", "app")) - at(pod, Moment.CREATED))
                .toList();
        List<Double> ends = delete(pods);
        return IntStream.range(0, count)
                .mapToObj(i -> new Times(
                        starts.get(i),
                        at(pods.get(i), Moment.READY) - at(pods.get(i), Moment.CREATED),
                        at(pods.get(i), Moment.MEMBER) - at(pods.get(i), Moment.CREATED),
                        ends.get(i)))
                .toList();
    }

    /** Deletes pods, named after the template, while they may still be starting. Returns the seconds until each is gone. */
    List<Double> deleteAfter(Duration time, Pod template, int count) throws InterruptedException {
        List<String> pods = create(template.getMetadata().getName() + "-", template, count);
        Thread.sleep(time);
        return delete(pods);
    }

    private List<String> create(String prefix, Pod template, int count) {
        List<String> pods = IntStream.range(created, created + count)
                .mapToObj(i -> prefix + i)
                .toList();
        created += count;
        for (String pod : pods) {
            note(pod, Moment.CREATED);
            namespace
                    .client()
                    .resource(new PodBuilder(template)
                            .editMetadata()
                            .withName(pod)
                            .endMetadata()
                            .build())
                    .create();
        }
        return pods;
    }

    private List<Double> delete(List<String> pods) {
        for (String pod : pods) {
            note(pod, Moment.DELETED);
            namespace
                    .client()
                    .pods()
                    .inNamespace(namespace.name())
                    .withName(pod)
                    .delete();
        }
        await(pods, Moment.GONE);
        return pods.stream()
                .map(pod -> at(pod, Moment.GONE) - at(pod, Moment.DELETED))
                .toList();
    }

    private void note(String pod, Moment moment) {
        uptimes.computeIfAbsent(pod, _ -> new ConcurrentHashMap<>()).computeIfAbsent(moment, _ -> uptime());
    }

    private double at(String pod, Moment moment) {
        return uptimes.getOrDefault(pod, Map.of()).getOrDefault(moment, Double.NaN);
    }

    private void await(List<String> pods, Moment moment) {
        namespace.await(pods + " are " + moment, () -> pods.stream().noneMatch(pod -> Double.isNaN(at(pod, moment))));
    }

    @Override
    public void close() {
        informer.close();
        members.close();
    }
}
