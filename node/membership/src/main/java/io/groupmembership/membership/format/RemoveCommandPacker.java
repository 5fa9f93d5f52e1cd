package io.groupmembership.membership.format;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.wire.WireWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Packs removals into commands that each fit into a log entry. A command creates one view in each of its groups, so a
 * group is split only if it does not fit into a command of its own.
 */
public final class RemoveCommandPacker {
    /** The maximum number of removals in a command. More would delay the nodes' beats in the log for too long. */
    private static final int MAX_TARGETS = 12_000;

    /** The maximum size of a command, which must fit into a log entry of 8 MiB. */
    private static final int MAX_BYTES = 7 * 1024 * 1024;

    private final List<Command.Remove> commands = new ArrayList<>();
    private final List<Command.Removal> open = new ArrayList<>();
    private long openBytes;

    private RemoveCommandPacker() {}

    public static List<Command.Remove> of(List<Command.Removal> targets) {
        Map<GroupKey, List<Command.Removal>> byGroup = new LinkedHashMap<>();
        for (Command.Removal target : targets) {
            byGroup.computeIfAbsent(target.group(), _ -> new ArrayList<>()).add(target);
        }
        RemoveCommandPacker packing = new RemoveCommandPacker();
        byGroup.values().forEach(packing::add);
        packing.finishCommand();
        return packing.commands;
    }

    private void add(List<Command.Removal> group) {
        long[] bytes = group.stream().mapToLong(RemoveCommandPacker::bytes).toArray();
        makeRoom(group.size(), Arrays.stream(bytes).sum());
        for (int i = 0; i < bytes.length; i++) {
            makeRoom(1, bytes[i]);
            open.add(group.get(i));
            openBytes += bytes[i];
        }
    }

    private void makeRoom(int targets, long bytes) {
        if (open.size() + targets > MAX_TARGETS || openBytes + bytes > MAX_BYTES) {
            finishCommand();
        }
    }

    private void finishCommand() {
        if (!open.isEmpty()) {
            commands.add(new Command.Remove(List.copyOf(open)));
            open.clear();
            openBytes = 0;
        }
    }

    private static int bytes(Command.Removal target) {
        WireWriter out = new WireWriter(512);
        EntryCodec.write(out, target);
        return out.toByteArray().length;
    }
}
