package io.groupmembership.node.raft.ratis;

import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import org.apache.ratis.proto.grpc.RaftClientProtocolServiceGrpc;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ClientInterceptor;
import org.apache.ratis.thirdparty.io.grpc.InternalConfigurator;
import org.apache.ratis.thirdparty.io.grpc.InternalConfiguratorRegistry;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallExecutorSupplier;
import org.apache.ratis.thirdparty.io.netty.util.concurrent.FastThreadLocalThread;
import org.jspecify.annotations.Nullable;

/**
 * Handles the frequent calls between nodes, and their answers, on the threads that read them from the network. Another
 * thread for each would slow down every write, and these calls only put something into memory or a queue. Calls that
 * write to the disk before they answer, such as votes and snapshots, keep gRPC's threads.
 */
final class GrpcCallExecutors implements ServerCallExecutorSupplier, ClientInterceptor, InternalConfigurator {
    private static final Set<String> FREQUENT = Set.of(
            RaftServerProtocolServiceGrpc.getAppendEntriesMethod().getFullMethodName(),
            RaftClientProtocolServiceGrpc.getUnorderedMethod().getFullMethodName(),
            LogPositionService.POSITIONS.getFullMethodName());

    static final GrpcCallExecutors INSTANCE = new GrpcCallExecutors();

    static {
        // Ratis has no setting for the threads of its clients, and gRPC accepts this only once in a process
        InternalConfiguratorRegistry.setConfigurators(List.of(INSTANCE));
    }

    private GrpcCallExecutors() {}

    private static boolean isFrequent(MethodDescriptor<?, ?> method) {
        return FREQUENT.contains(method.getFullMethodName());
    }

    /** Returns a direct executor for frequent calls, and otherwise null, which selects gRPC's thread pool. */
    @Override
    public <Q, A> @Nullable Executor getExecutor(ServerCall<Q, A> call, Metadata headers) {
        return isFrequent(call.getMethodDescriptor()) ? Runnable::run : null;
    }

    @Override
    public void configureChannelBuilder(ManagedChannelBuilder<?> builder) {
        builder.intercept(this, new ReplierPatch());
    }

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        return next.newCall(
                method, isFrequent(method) ? options.withExecutor(GrpcCallExecutors::runOnNetworkThread) : options);
    }

    /**
     * Runs an answer at once if it came from the network. A call can also fail while it is being started: Ratis would
     * then use a dead stream forever if it learned of that too early, on the same thread.
     */
    private static void runOnNetworkThread(Runnable answer) {
        if (Thread.currentThread() instanceof FastThreadLocalThread) {
            answer.run();
        } else {
            Thread.startVirtualThread(answer);
        }
    }
}
