package io.groupmembership.sidecar.command;

import io.groupmembership.protocol.lease.StopSignal;
import io.groupmembership.sidecar.member.ExitCode;
import io.groupmembership.sidecar.member.OutputLines;
import io.groupmembership.sidecar.member.StopRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.OptionalInt;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the command on every member.
 *
 * <ul>
 *   <li>The command starts once the membership is confirmed. Later incarnations don't start it again.
 *   <li>If the member is fenced, the command gets a signal or is stopped, as the options say.
 *   <li>Signals go to the command. If it does not run yet, they end the agent.
 *   <li>If a signal has ended the command, its other processes are stopped too. If it has ended by itself, it may have
 *       left something running on purpose.
 * </ul>
 */
public final class WhileMember implements Supervision {
    /** The time between asking the command to end and killing it. */
    private static final Duration GRACE = Duration.ofSeconds(10);

    private final Launch launch;
    private final OnFence onFence;
    private final StopRequest stop;
    private final IntConsumer ended;
    private @Nullable Child command;
    private boolean askedToEnd;
    private boolean fenceSignalled;

    /** @param ended gets the command's exit code, on a separate thread */
    public WhileMember(Launch launch, OnFence onFence, StopRequest stop, IntConsumer ended) {
        this.launch = launch;
        this.onFence = onFence;
        this.stop = stop;
        this.ended = ended;
    }

    @Override
    public OptionalInt believes(long incarnation) throws InterruptedException {
        if (command == null) {
            return start(incarnation);
        }
        if (fenceSignalled) {
            fenceSignalled = false;
            command.signal(Signals.CONT.number());
        }
        return OptionalInt.empty();
    }

    private OptionalInt start(long incarnation) throws InterruptedException {
        // on a terminal the command's output goes to the same place, so print earlier messages first
        launch.lines().awaitWritten(OutputLines.LIMIT);
        try {
            long startedNanos = System.nanoTime();
            Child started = Child.start(
                    launch.command(),
                    launch.with(Map.of("GM_INCARNATION", Long.toString(incarnation))),
                    GRACE,
                    launch.errors()::say);
            stop.knowsApplication(started::hasEnded);
            // not on this thread, which takes the event
            Thread.ofPlatform()
                    .name("supervisor")
                    .daemon()
                    .stackSize(256 * 1024)
                    .start(() -> {
                        int exitCode = started.exit().join();
                        stop.commandEnded(exitCode, startedNanos);
                        ended.accept(exitCode);
                    });
            command = started;
            return OptionalInt.empty();
        } catch (IOException e) {
            return OptionalInt.of(launch.failed(e));
        }
    }

    @Override
    public OptionalInt fenced(long incarnation) throws InterruptedException {
        if (command != null && onFence == OnFence.SIGNAL) {
            fenceSignalled = true;
            command.signal(Signals.USR1.number());
        }
        if (command == null || onFence != OnFence.STOP) {
            return OptionalInt.empty();
        }
        end();
        launch.errors()
                .say("the lease of " + launch.memberName() + " incarnation " + incarnation
                        + " has run out, so its command was stopped");
        return OptionalInt.of(ExitCode.TAKEN_AWAY);
    }

    @Override
    public OptionalInt signalled(Signals signal) {
        if (command == null) {
            return signal.asksToEnd() ? OptionalInt.of(signal.exitCode()) : OptionalInt.empty();
        }
        askedToEnd |= signal.asksToEnd();
        signal.passTo(command, StopSignal.TERM);
        return OptionalInt.empty();
    }

    @Override
    public void commandEnded() throws InterruptedException {
        if (askedToEnd) {
            end();
        }
    }

    @Override
    public void membershipEnded() throws InterruptedException {
        end();
    }

    private void end() throws InterruptedException {
        if (command != null) {
            command.end(GRACE);
        }
    }

    @Override
    public void dismiss() {
        if (command != null) {
            command.release();
        }
    }
}
