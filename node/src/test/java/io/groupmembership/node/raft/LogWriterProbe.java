package io.groupmembership.node.raft;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;

/** Reaches into the log of a running node, to watch and to delay its flushes. */
public final class LogWriterProbe {
    private static final int CHECKSUM_BYTES = 4;

    private LogWriterProbe() {}

    /**
     * Calls a listener on the log's own thread before each flush, with the entries in Ratis's write buffer. They are in no
     * file until the listener returns.
     */
    public static void beforeFlush(RaftServer.Division division, Consumer<List<TermIndex>> listener)
            throws ReflectiveOperationException {
        Object writer = field(division.getRaftLog().getClass(), "fileLogWorker").get(division.getRaftLog());
        ByteBuffer buffer = (ByteBuffer) field(writer.getClass(), "writeBuffer").get(writer);
        StateMachine.DataApi data = new StateMachine.DataApi() {
            @Override
            public CompletableFuture<Void> flush(long index) {
                listener.accept(parse(buffer.duplicate().flip()));
                return CompletableFuture.completedFuture(null);
            }
        };
        Object stateMachine = Proxy.newProxyInstance(
                StateMachine.class.getClassLoader(),
                new Class<?>[] {StateMachine.class},
                (_, method, arguments) ->
                        method.getName().equals("data") ? data : method.invoke(division.getStateMachine(), arguments));
        field(writer.getClass(), "stateMachine").set(writer, stateMachine);
    }

    /** Sets how many entries stay in the log after a snapshot. With few, a follower that lags soon needs a snapshot. */
    public static void keepAfterSnapshot(RaftServer.Division division, long entries)
            throws ReflectiveOperationException {
        field(RaftLogBase.class, "purgePreservation").setLong(division.getRaftLog(), entries);
    }

    private static List<TermIndex> parse(ByteBuffer written) {
        List<TermIndex> entries = new ArrayList<>();
        try {
            CodedInputStream in = CodedInputStream.newInstance(written);
            while (!in.isAtEnd()) {
                entries.add(TermIndex.valueOf(LogEntryProto.parseFrom(in.readByteArray())));
                in.skipRawBytes(CHECKSUM_BYTES);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return entries;
    }

    private static Field field(Class<?> type, String name) throws NoSuchFieldException {
        Field field = type.getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }
}
