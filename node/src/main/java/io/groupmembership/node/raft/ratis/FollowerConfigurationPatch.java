package io.groupmembership.node.raft.ratis;

import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.LogProtoUtils;

/**
 * Keeps a follower on the configuration in its log.
 *
 * <p>In Ratis 3.3.1, a follower that receives a log entry forgets all configurations from that entry on, and takes them
 * again from what was sent with it ({@code ServerState.updateConfiguration}). If an old entry arrives a second time,
 * for example over a replaced connection, a later configuration is lost for good: the follower would vote and stand for
 * election with an outdated one.
 */
public final class FollowerConfigurationPatch {
    private FollowerConfigurationPatch() {}

    /** Restores a configuration if the follower uses an older one. */
    public static void restoreIfOutdated(
            RaftServer.Division division, long term, long index, RaftConfigurationProto configuration) {
        if (division.getRaftConf().getLogEntryIndex() >= index) {
            return;
        }
        LogEntryProto entry = LogEntryProto.newBuilder()
                .setTerm(term)
                .setIndex(index)
                .setConfigurationEntry(configuration)
                .build();
        RatisInternals.setConfiguration(division, LogProtoUtils.toRaftConfiguration(entry));
    }
}
