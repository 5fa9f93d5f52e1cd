package io.groupmembership.node.raft.ratis;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Set;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/**
 * Lets an election change the term, the vote and the role only under the division's lock, and only while it is the
 * node's current one.
 *
 * <p>In Ratis 3.3.1, an election reaches its server through an adapter, and locks that by mistake. So a node could vote
 * for itself in the middle of an append or of another vote, or after it has become a follower again.
 */
record ElectionLockPatch(RaftServer.Division division, Object adapter) implements InvocationHandler {
    private static final Set<String> CHANGES = Set.of("initElection", "changeToLeader", "rejected");

    /**
     * Wraps the adapter of the current election. Call it before each request for a vote: an election changes the term or
     * the role only after such a request, or when Ratis creates it under the lock.
     */
    static void install(RaftServer.Division division) {
        synchronized (division) {
            RatisInternals.electionAdapter(division)
                    .filter(adapter -> !Proxy.isProxyClass(adapter.getClass()))
                    .ifPresent(adapter -> RatisInternals.setElectionAdapter(
                            division,
                            Proxy.newProxyInstance(
                                    adapter.getClass().getClassLoader(),
                                    adapter.getClass().getInterfaces(),
                                    new ElectionLockPatch(division, adapter))));
        }
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // a proxy's equals would ask the adapter
    public @Nullable Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
        if (!CHANGES.contains(method.getName())) {
            return delegate(method, arguments);
        }
        synchronized (division) {
            if (RatisInternals.electionAdapter(division).orElse(null) != proxy) {
                // Ratis ignores the failure of an election that it has stopped
                throw new IllegalStateException("this election has ended");
            }
            return delegate(method, arguments);
        }
    }

    private @Nullable Object delegate(Method method, Object[] arguments) throws Throwable {
        try {
            // the adapter's interface is not public
            method.setAccessible(true);
            return method.invoke(adapter, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }
}
