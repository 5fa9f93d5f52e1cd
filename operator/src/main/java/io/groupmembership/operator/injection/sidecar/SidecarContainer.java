package io.groupmembership.operator.injection.sidecar;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.EnvVarBuilder;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.Lifecycle;
import io.fabric8.kubernetes.api.model.LifecycleBuilder;
import io.fabric8.kubernetes.api.model.Probe;
import io.fabric8.kubernetes.api.model.ProbeBuilder;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.api.model.SeccompProfile;
import io.groupmembership.operator.injection.annotations.MemberPod;
import io.groupmembership.operator.injection.annotations.StopAnnotations;
import io.groupmembership.operator.injection.whileleader.LauncherInjection;
import io.groupmembership.operator.injection.whileleader.PodTrial;
import io.groupmembership.operator.injection.whileleader.WhileLeaderOptions;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The sidecar's container. It is a native sidecar (an init container that always restarts), so it starts before the
 * application, ends after it, and lets a Job complete. It complies with the Pod Security level {@code restricted},
 * whatever the pod's own settings. Its probes use the pod's address, because the kubelet can't reach loopback.
 */
public final class SidecarContainer {
    /**
     * Effectively unlimited: 2,147,483,647 failures, at most one a second, take 68 years. While a cluster has no
     * majority, a pod must wait, and its sidecar must not be restarted.
     */
    private static final int NEVER = Integer.MAX_VALUE;

    private static final String LAUNCHER_IN_IMAGE = "/app/gm-launcher";
    private static final List<String> ENTRYPOINT = List.of("java", "@/app/jvm.args", "-jar", "/app/sidecar.jar");

    /** If nothing waits for the sidecar, this keeps the liveness probe from disturbing its start. */
    private static final int LIVENESS_DELAY_SECONDS = 60;

    private SidecarContainer() {}

    public static Container of(InjectionPlan plan) {
        ContainerBuilder container = new ContainerBuilder()
                .withName(MemberPod.SIDECAR_NAME)
                .withImage(plan.image())
                .withImagePullPolicy(plan.imagePullPolicy().value())
                .withRestartPolicy("Always")
                .withEnv(environment(plan))
                .withPorts(plan.ports().declared())
                .withLivenessProbe(probe(plan, "/healthz", 10, 5, 6))
                .withTerminationMessagePolicy("FallbackToLogsOnError")
                .withNewSecurityContext()
                .withRunAsNonRoot(true)
                .withPrivileged(false)
                .withAllowPrivilegeEscalation(false)
                .withReadOnlyRootFilesystem(true)
                .withNewCapabilities()
                .addToDrop("ALL")
                .endCapabilities()
                .withSeccompProfile(plan.setsSeccomp() ? new SeccompProfile(null, "RuntimeDefault") : null)
                .endSecurityContext();
        SidecarWait wait = plan.sidecarWait();
        if (wait == SidecarWait.FIRST_REQUEST || wait == SidecarWait.PROBE) {
            container
                    .withCommand(
                            LAUNCHER_IN_IMAGE,
                            "--listen",
                            Integer.toString(plan.ports().localApi()),
                            "--")
                    .addAllToCommand(ENTRYPOINT);
        }
        if (wait == SidecarWait.FIRST_REQUEST) {
            container
                    .editLivenessProbe()
                    .withInitialDelaySeconds(LIVENESS_DELAY_SECONDS)
                    .endLivenessProbe();
        }
        if (wait == SidecarWait.PROBE) {
            // not /readyz: the pod becomes a member only once its application runs, so the two would wait for each
            // other
            container.withStartupProbe(probe(plan, "/healthz", 1, 1, NEVER));
        }
        plan.user()
                .ifPresent(user -> container
                        .editSecurityContext()
                        .withRunAsUser(user)
                        .withRunAsGroup(user)
                        .endSecurityContext());
        plan.identity().mount().ifPresent(container::addToVolumeMounts);
        plan.whileLeader().flatMap(WhileLeaderOptions::checkCa).ifPresent(container::addToVolumeMounts);
        if (!isEmpty(plan.resources())) {
            container.withResources(plan.resources());
        }
        plan.whileLeader()
                .ifPresent(run -> container
                        .addToVolumeMounts(LauncherInjection.mount(false))
                        .addAllToArgs(run.commands().sidecarArguments()));
        boolean hasTrial = plan.whileLeader().flatMap(WhileLeaderOptions::trial).isPresent();
        if (hasTrial) {
            container.addToVolumeMounts(PodTrial.mount());
        }
        return container
                .withLifecycle(postStartHook(plan))
                .withReadinessProbe(readinessProbe(plan, hasTrial))
                .build();
    }

    /**
     * Returns the hook that installs the launcher and waits for the sidecar, as far as the pod needs that. The kubelet
     * starts no other container, and no probe, before it has ended. An init container would cost a second more.
     */
    private static @Nullable Lifecycle postStartHook(InjectionPlan plan) {
        List<String> arguments = new ArrayList<>();
        if (plan.whileLeader().isPresent()) {
            arguments.addAll(LauncherInjection.installArguments());
        }
        if (plan.sidecarWait() == SidecarWait.HOOK) {
            arguments.addAll(List.of("--await", Integer.toString(plan.ports().localApi())));
        }
        return arguments.isEmpty()
                ? null
                : new LifecycleBuilder()
                        .withNewPostStart()
                        .withNewExec()
                        .withCommand(LAUNCHER_IN_IMAGE)
                        .addAllToCommand(arguments)
                        .endExec()
                        .endPostStart()
                        .build();
    }

    private static @Nullable Probe readinessProbe(InjectionPlan plan, boolean hasTrial) {
        String query = hasTrial ? "?trial=passed" : "";
        if (plan.whileLeader().filter(WhileLeaderOptions::hasStandbyCheck).isPresent()) {
            return fitnessProbe(plan, query);
        }
        return switch (plan.readiness()) {
            case NONE -> hasTrial ? probe(plan, "/healthz" + query, 2, 2, 5) : null;
            // a container starts unready; after the first success, no number of failures changes that back
            case JOINED ->
                hasTrial
                        ? probe(plan, "/readyz" + query, 2, 2, NEVER)
                        // the sidecar puts its answer off for up to 25 s, because a failure is a Warning event
                        : probe(plan, "/readyz?wait=member", 2, 30, NEVER);
            case MEMBER -> hasTrial ? probe(plan, "/readyz" + query, 2, 2, 5) : probe(plan, "/readyz", 5, 2, 2);
        };
    }

    /**
     * Returns the probe that keeps a standby unready until it has joined, and while it is unfit. A sidecar of 0.6.0
     * ignores the header, so the path still says what {@link PodReadiness} requires.
     */
    private static Probe fitnessProbe(InjectionPlan plan, String query) {
        String path = plan.readiness() == PodReadiness.NONE ? "/healthz" : "/readyz";
        return probe(plan, path + query, 1, 2, 3)
                .edit()
                .editHttpGet()
                .addNewHttpHeader("GM-Standby", plan.readiness() == PodReadiness.MEMBER ? "fit-member" : "fit")
                .endHttpGet()
                .build();
    }

    /**
     * Variables that others refer to come first, because Kubernetes only replaces $(NAME) if NAME is defined before.
     */
    private static List<EnvVar> environment(InjectionPlan plan) {
        List<EnvVar> variables = new ArrayList<>(List.of(
                field("GM_NAMESPACE", "metadata.namespace"),
                field("GM_MEMBER_ID", "metadata.name"),
                field("GM_POD_UID", "metadata.uid"),
                field("GM_K8S_NODE", "spec.nodeName"),
                field("GM_POD_IP", "status.podIP"),
                value(MemberPod.GROUP_VARIABLE, plan.group()),
                value(
                        MemberPod.SERVER_VARIABLE,
                        plan.cluster().clientUrl(plan.identity().scheme())),
                value("GM_ADDRESS", "$(GM_POD_IP):" + plan.applicationPort()),
                value("GM_HEARTBEAT_ADDRESS", "$(GM_POD_IP):" + plan.ports().heartbeat()),
                value("GM_LISTEN", "127.0.0.1:" + plan.ports().localApi()),
                value("GM_PROBE_LISTEN", "$(GM_POD_IP):" + plan.ports().heartbeat()),
                // the kubelet would restart an ended sidecar, even in a deleted pod whose successor has the same name
                value("GM_WHEN_REPLACED", "wait"),
                // without the prefix GM_, because older sidecars would warn about an unknown variable
                value("GROUPMEMBERSHIP_INJECTED", "true")));
        variables.addAll(plan.identity().settings());
        if (!plan.metadata().isEmpty()) {
            variables.add(literal("GM_METADATA", plan.metadata()));
        }
        if (plan.passesThrough()) {
            variables.add(value("GM_PASS_THROUGH", "true"));
        }
        plan.whileLeader().ifPresent(run -> run.settings().forEach((name, text) -> variables.add(literal(name, text))));
        plan.stopGrace().ifPresent(time -> variables.add(value(StopAnnotations.GRACE_VARIABLE, time)));
        return variables;
    }

    /** Creates a variable from a user's text, escaped so that Kubernetes does not replace $(NAME) in it. */
    private static EnvVar literal(String name, String text) {
        return value(name, text.replace("$", "$$"));
    }

    private static EnvVar value(String name, String value) {
        return new EnvVarBuilder().withName(name).withValue(value).build();
    }

    private static EnvVar field(String name, String path) {
        return new EnvVarBuilder()
                .withName(name)
                .withNewValueFrom()
                .withNewFieldRef("v1", path)
                .endValueFrom()
                .build();
    }

    private static Probe probe(InjectionPlan plan, String path, int periodSeconds, int timeoutSeconds, int failures) {
        return new ProbeBuilder()
                .withNewHttpGet()
                .withPath(path)
                .withPort(new IntOrString(plan.ports().heartbeat()))
                .endHttpGet()
                .withPeriodSeconds(periodSeconds)
                .withTimeoutSeconds(timeoutSeconds)
                .withFailureThreshold(failures)
                .build();
    }

    private static boolean isEmpty(ResourceRequirements resources) {
        return resources.getRequests().isEmpty() && resources.getLimits().isEmpty();
    }
}
