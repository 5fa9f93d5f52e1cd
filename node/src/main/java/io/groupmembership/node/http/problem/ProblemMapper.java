package io.groupmembership.node.http.problem;

import io.groupmembership.node.raft.replica.ClusterFullException;
import io.groupmembership.node.raft.replica.FormatLevelException;
import io.groupmembership.node.raft.replica.OverloadedException;
import io.groupmembership.node.raft.replica.RefusedException;
import io.groupmembership.node.raft.replica.UnavailableException;
import io.vertx.ext.web.handler.HttpException;
import jakarta.ws.rs.WebApplicationException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import org.jboss.logging.Logger;

/** Maps exceptions to problem responses. Unexpected ones are logged, and their details are hidden from the client. */
public final class ProblemMapper {
    private static final Logger LOG = Logger.getLogger(ProblemMapper.class);

    private ProblemMapper() {}

    /** @param requestId the id to log with the failure */
    public static ProblemException problemOf(Throwable failure, String requestId) {
        return switch (failure) {
            case ProblemException problem -> problem;
            case CompletionException wrapper
            when wrapper.getCause() != null -> problemOf(wrapper.getCause(), requestId);
            case ExecutionException wrapper when wrapper.getCause() != null -> problemOf(wrapper.getCause(), requestId);
            case UnavailableException e when e.outcomeUnknown() -> Problems.outcomeUnknown(message(e));
            case UnavailableException e -> Problems.unavailable(message(e));
            case OverloadedException e -> Problems.overloaded(message(e), e.retryAfter());
            case ClusterFullException e -> Problems.full("cluster-full", message(e));
            case FormatLevelException e when e.isUndecided() -> Problems.unavailable(message(e));
            // also if a node holds the format level: released clients know this code, and retry later
            case FormatLevelException e -> Problems.conflict("older-node", message(e));
            case RefusedException e -> Problems.conflict("refused", message(e));
            case RejectedExecutionException e -> Problems.shuttingDown();
            case HttpException e -> Problems.ofStatus(e.getStatusCode());
            case WebApplicationException e -> {
                if (e.getResponse().getStatus() >= 500) {
                    LOG.errorf(e, "request %s failed", requestId);
                }
                yield Problems.ofStatus(e.getResponse().getStatus());
            }
            default -> {
                LOG.errorf(failure, "request %s failed", requestId);
                yield Problems.internal();
            }
        };
    }

    private static String message(RuntimeException e) {
        return e.getMessage() == null ? "no majority of the nodes answered in time" : e.getMessage();
    }
}
