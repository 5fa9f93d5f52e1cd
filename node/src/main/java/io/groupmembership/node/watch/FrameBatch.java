package io.groupmembership.node.watch;

import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Merges the pending frames of one watch target, so that a watcher gets them in as few writes as possible. Not
 * thread-safe.
 */
final class FrameBatch {
    /**
     * The size of a merged frame: about what a socket takes at once. A slow watcher holds no more than this, unless a
     * single frame is larger.
     */
    private static final int WRITE_BYTES = 64 * 1024;

    private final WatchTarget target;
    private final List<EventFrame> frames;

    /** Caches merged frames by the position that they follow, because most watchers are at the same position. */
    private final Map<Long, Optional<EventFrame>> joined = new HashMap<>();

    /** @param frames in order */
    FrameBatch(WatchTarget target, List<EventFrame> frames) {
        this.target = target;
        this.frames = frames;
    }

    /** Returns the position after the last frame. */
    long newest() {
        return frames.isEmpty() ? ResumePositions.NONE : frames.getLast().number();
    }

    /** Returns the next write for a watcher, or empty if it is up to date or is missing events before this batch. */
    Optional<EventFrame> after(long position) {
        return joined.computeIfAbsent(position, this::join);
    }

    private Optional<EventFrame> join(long position) {
        List<EventFrame> run = new ArrayList<>();
        long last = position;
        int bytes = 0;
        for (EventFrame frame : frames) {
            if (frame.number() <= position) {
                continue;
            }
            boolean follows = target instanceof WatchTarget.Everything || frame.first() == last + 1;
            if (!follows || (!run.isEmpty() && bytes + frame.bytes().length() > WRITE_BYTES)) {
                break;
            }
            run.add(frame);
            last = frame.number();
            bytes += frame.bytes().length();
        }
        if (run.size() < 2) {
            return run.stream().findFirst();
        }
        Buffer all = Buffer.buffer(bytes);
        run.forEach(frame -> all.appendBuffer(frame.bytes()));
        return Optional.of(new EventFrame(
                run.getFirst().first(),
                last,
                all,
                run.stream().mapToInt(EventFrame::events).sum()));
    }
}
