package io.groupmembership.membership.format;

import io.groupmembership.membership.NamespaceLimitSetting;
import io.groupmembership.membership.wire.WireReader;
import io.groupmembership.membership.wire.WireWriter;
import io.groupmembership.protocol.Limits;
import io.groupmembership.protocol.NamespaceLimit;
import java.util.List;

/** The encoding of the limits of namespaces, in log entries and snapshots. */
public final class LimitCodec {
    private static final List<NamespaceLimit> LIMITS = List.of(NamespaceLimit.values());
    private static final int MAX_SETTINGS = (NamespaceLimit.MAX_NAMESPACES + 1) * LIMITS.size();

    private LimitCodec() {}

    public static void write(WireWriter out, List<NamespaceLimitSetting> settings) {
        out.putSize(settings.size(), MAX_SETTINGS);
        settings.forEach(setting -> out.putString(setting.namespace(), Limits.NAME_CHARACTERS)
                .putSize(LIMITS.indexOf(setting.limit()))
                .putLong(setting.max()));
    }

    public static List<NamespaceLimitSetting> read(WireReader in) {
        return in.getList(
                MAX_SETTINGS,
                () -> new NamespaceLimitSetting(
                        in.getString(Limits.NAME_CHARACTERS), LIMITS.get(in.getSize(LIMITS.size() - 1)), in.getLong()));
    }
}
