package io.groupmembership.operator.injection.whileleader;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Lifecycle;
import io.fabric8.kubernetes.api.model.LifecycleHandler;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Probe;
import io.fabric8.kubernetes.api.model.ProbeBuilder;
import io.groupmembership.operator.injection.annotations.MemberPod;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Hands the preStop hooks of containers that stand by to the launcher, which also runs them when the lead moves.
 *
 * @param declared the original hooks, for the sidecar
 * @param arguments the launcher's, by container
 */
public record PreStopHookRewrite(List<ProbeRewrite.OriginalProbe> declared, Map<String, List<String>> arguments) {
    static final PreStopHookRewrite NONE = new PreStopHookRewrite(List.of(), Map.of());

    /** This equals the maximum grace time, because it is the grace time that ends a hook. */
    private static final int TIMEOUT_SECONDS = 86_400;

    /** Rewrites the hooks of the member's containers. A hook that can't be forwarded is left to the kubelet. */
    static PreStopHookRewrite of(Pod pod) {
        List<ProbeRewrite.OriginalProbe> declared = new ArrayList<>();
        Map<String, List<String>> arguments = new TreeMap<>();
        for (Container container : MemberPod.members(pod)) {
            hookOf(container).ifPresent(hook -> {
                long sleep = hook.getSleep() == null
                        ? 0
                        : Objects.requireNonNullElse(hook.getSleep().getSeconds(), 0L);
                Probe probe = new ProbeBuilder()
                        .withExec(hook.getExec())
                        .withHttpGet(hook.getHttpGet())
                        .withInitialDelaySeconds(Math.clamp(sleep, 0, TIMEOUT_SECONDS))
                        .withTimeoutSeconds(TIMEOUT_SECONDS)
                        .build();
                List<String> problems = new ArrayList<>();
                ProbeRewrite.OriginalProbe one =
                        ProbeRewrite.declared(container, "prestop", probe, true, problems::add);
                if (problems.isEmpty() || sleep > 0) {
                    declared.add(one);
                    arguments.put(
                            container.getName(),
                            LauncherInjection.hook(container.getName(), ProbeRewrite.command(probe)));
                }
            });
        }
        return new PreStopHookRewrite(declared, arguments);
    }

    static Optional<LifecycleHandler> hookOf(Container container) {
        return Optional.ofNullable(container.getLifecycle()).map(Lifecycle::getPreStop);
    }
}
