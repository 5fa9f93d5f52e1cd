package io.groupmembership.operator.evidence;

import io.groupmembership.operator.group.GroupMirror;
import io.groupmembership.operator.group.follow.GroupKey;
import io.groupmembership.operator.informer.SlimInformer;
import io.groupmembership.operator.pod.PodCache;
import io.groupmembership.operator.pod.PodInfo;
import io.groupmembership.operator.schedule.PeriodicJobs;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Checks pods after they or the views of their groups have changed. Everything that changes within
 * {@value #BATCH_MILLIS} ms is checked together. The checks run on one thread.
 */
final class PodCheckQueue implements AutoCloseable {
    private static final int BATCH_MILLIS = 50;
    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

    private final PodCache pods;
    private final GroupMirror mirror;
    private final SlimInformer.Listener<PodInfo> podListener;
    private final Consumer<GroupKey> viewListener;
    private final Function<GroupKey, Stream<PodInfo>> affectedByView;
    private final Consumer<List<UUID>> check;
    private final ScheduledExecutorService executor;

    /** Pods to check; bounded by the number of pods. */
    private final Set<UUID> changed = ConcurrentHashMap.newKeySet();

    /** Groups with a new view. Their pods are looked up once for each check, however many views there were. */
    private final Set<GroupKey> changedGroups = ConcurrentHashMap.newKeySet();

    /**
     * @param name the name of the thread
     * @param affectedByView the pods to check when the view of their group changes
     * @param check gets the pods to check, some of which may be gone
     */
    PodCheckQueue(
            String name,
            PodCache pods,
            GroupMirror mirror,
            Function<GroupKey, Stream<PodInfo>> affectedByView,
            Consumer<List<UUID>> check) {
        this.pods = pods;
        this.mirror = mirror;
        this.affectedByView = affectedByView;
        this.check = check;
        this.podListener =
                (before, after) -> after.or(() -> before).map(PodInfo::uid).ifPresent(changed::add);
        this.viewListener = changedGroups::add;
        this.executor = new ScheduledThreadPoolExecutor(
                1, Thread.ofPlatform().name(name).daemon().factory());
    }

    void start() {
        pods.addListener(podListener);
        mirror.addViewListener(viewListener);
        pods.all().map(PodInfo::uid).forEach(changed::add);
        PeriodicJobs.schedule(executor, Duration.ofMillis(BATCH_MILLIS), this::checkBatch);
    }

    private void checkBatch() {
        for (GroupKey group : List.copyOf(changedGroups)) {
            changedGroups.remove(group);
            affectedByView.apply(group).map(PodInfo::uid).forEach(changed::add);
        }
        List<UUID> due = List.copyOf(changed);
        if (due.isEmpty()) {
            return;
        }
        due.forEach(changed::remove);
        check.accept(due);
    }

    void checkAgain(Collection<UUID> uids, Duration delay) {
        var _ = executor.schedule(() -> changed.addAll(uids), delay.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Retries a check that failed. */
    void checkAgain(Collection<UUID> uids) {
        checkAgain(uids, RETRY_AFTER);
    }

    @Override
    public void close() {
        pods.removeListener(podListener);
        mirror.removeViewListener(viewListener);
        executor.shutdownNow();
    }
}
