package io.groupmembership.node.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.awaitility.Awaitility.await;

import io.groupmembership.node.raft.TestCluster;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.LogAppender;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PatchedAppenderTest {
    @TempDir
    private Path directory;

    /** Ratis notifies the appenders of each answer, and logs an error if that throws. */
    @Test
    void anAnswerMayArriveAfterTheLeaderHasClosedItsLog() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 2).startAll()) {
            String leader = cluster.leader();
            RaftServer.Division division = cluster.node(leader).division().orElseThrow();
            PatchedAppender appender = appenderOf(division);
            Field stream = accessible(GrpcLogAppender.class.getDeclaredField("appendLogRequestObserver"));
            Object openStream = await().until(() -> stream.get(appender), Objects::nonNull);
            cluster.stop(leader);
            assertThat(division.getRaftLog().isOpened()).isFalse();
            // as if the leader had sent an entry just before it stopped, and the stream had not ended yet
            accessible(PatchedAppender.class.getDeclaredField("delayingCommit")).set(appender, true);
            accessible(PatchedAppender.class.getDeclaredField("lastCommitSent")).set(appender, Long.MAX_VALUE);
            stream.set(appender, openStream);

            assertThatCode(appender::notifyLogAppender).doesNotThrowAnyException();
        }
    }

    /** An exception would end the replacement's thread, and with it the process. */
    @Test
    void theLogMayCloseWhileAFailedAppenderIsReplaced() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 2).startAll()) {
            String leader = cluster.leader();
            RaftServer.Division division = cluster.node(leader).division().orElseThrow();
            PatchedAppender appender = appenderOf(division);
            cluster.stop(leader);
            assertThat(division.getRaftLog().isOpened()).isFalse();
            // as if the replacement had found the appender in use just before the leader stopped
            Method replaceNow =
                    accessible(AppenderReplacement.class.getDeclaredMethod("replaceNow", LogAppender.class));

            assertThatCode(() -> replaceNow.invoke(null, appender)).doesNotThrowAnyException();
        }
    }

    private static PatchedAppender appenderOf(RaftServer.Division leader) throws ReflectiveOperationException {
        Object state = ((Optional<?>) call(call(leader, "getRole"), "getLeaderState")).orElseThrow();
        return (PatchedAppender)
                ((Stream<?>) call(state, "getLogAppenders")).findFirst().orElseThrow();
    }

    private static Object call(Object target, String name) throws ReflectiveOperationException {
        return accessible(target.getClass().getDeclaredMethod(name)).invoke(target);
    }

    private static <T extends AccessibleObject> T accessible(T member) {
        member.setAccessible(true);
        return member;
    }
}
