package io.groupmembership.sidecar.rules.reader;

import io.groupmembership.sidecar.rules.context.AgentContext;
import io.groupmembership.sidecar.rules.context.AgentContextSupport;
import java.util.HashMap;
import java.util.Map;

/**
 * Gives each named job to one reader of a leading member at a time. The reader keeps the job for as long as it has a
 * promise, even without a connection, because its process may still be working.
 */
public class JobLocks extends AgentContextSupport {

    private final Map<String, String> jobsByReader = new HashMap<>();

    public JobLocks(AgentContext context) {
        super(context);
    }

    /** Promises the lead to the reader, unless another one has the job. Returns whether it may run the job. */
    final boolean grant(String job, String reader, long untilNanos) {
        jobsByReader.keySet().removeIf(holder -> !mayStillWork(holder));
        if (!jobsByReader.containsValue(job)) {
            jobsByReader.putIfAbsent(reader, job);
        }
        if (!job.equals(jobsByReader.get(reader))) {
            return false;
        }
        member.candidacy().promise(reader, untilNanos, timer.now());
        // if there are too many readers, the promise is not recorded under this name
        return member.candidacy().promisedNanos(reader, timer.now()) > 0;
    }

    protected boolean mayStillWork(String reader) {
        long leftNanos = member.candidacy().promisedNanos(reader, timer.now());
        timer.wakeIn(leftNanos);
        return leftNanos > 0;
    }
}
