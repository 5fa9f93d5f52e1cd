package io.groupmembership.sidecar;

import io.groupmembership.sidecar.command.Signals;
import io.groupmembership.sidecar.command.Supervision;
import io.groupmembership.sidecar.member.ErrorLines;
import io.groupmembership.sidecar.member.ExitCode;
import io.groupmembership.sidecar.member.Membership;
import io.groupmembership.sidecar.member.StatusBoard;
import io.groupmembership.sidecar.member.StopRequest;
import java.time.Duration;
import java.util.OptionalInt;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * Runs the agent's process: the membership on a thread of its own, and the command as its {@link Supervision} says.
 *
 * <ul>
 *   <li>When the command is over, the member leaves, and the agent exits with the command's exit code.
 *   <li>When the membership has ended for good, the command is stopped with all processes that it has started, because
 *       none of them may continue as a member.
 * </ul>
 *
 * <p>One thread handles all events, one after the other.
 */
final class Agent implements StatusBoard.Listener {
    private static final Duration LEAVE_LIMIT = Duration.ofSeconds(5);
    private static final int MAX_HAPPENINGS = 64;

    /** The membership, from join to end. It ends when the stop request is made. */
    @FunctionalInterface
    interface Life {
        Membership.Ending live();
    }

    private final StopRequest stop;
    private final ErrorLines errors;
    private final BlockingQueue<AgentEvent> happenings = new ArrayBlockingQueue<>(MAX_HAPPENINGS);

    Agent(StopRequest stop, ErrorLines errors) {
        this.stop = stop;
        this.errors = errors;
    }

    /** Can be called from any thread. */
    void signal(Signals signal) {
        tell(new AgentEvent.Signalled(signal));
    }

    /** Can be called from any thread. */
    void commandEnded(int exitCode) {
        tell(new AgentEvent.CommandEnded(exitCode));
    }

    @Override
    public void believes(long incarnation) {
        tell(new AgentEvent.Believes(incarnation));
    }

    @Override
    public void fenced(long incarnation) {
        tell(new AgentEvent.Fenced(incarnation));
    }

    /** Runs until the end, and returns the exit code. */
    int run(Life life, Supervision command) throws InterruptedException {
        Thread.ofPlatform().name("membership").daemon().stackSize(512 * 1024).start(() -> live(life));
        OptionalInt exitCode = OptionalInt.empty();
        while (exitCode.isEmpty()) {
            AgentEvent event = happenings.take();
            exitCode = handle(event, command);
            if (exitCode.isPresent() && !(event instanceof AgentEvent.MembershipEnded)) {
                leave();
            }
        }
        command.dismiss();
        return exitCode.getAsInt();
    }

    private OptionalInt handle(AgentEvent event, Supervision command) throws InterruptedException {
        return switch (event) {
            case AgentEvent.Believes member -> command.believes(member.incarnation());
            case AgentEvent.Fenced fenced -> command.fenced(fenced.incarnation());
            case AgentEvent.Signalled signalled -> command.signalled(signalled.signal());
            case AgentEvent.CommandEnded ended -> {
                command.commandEnded();
                yield OptionalInt.of(ended.exitCode());
            }
            case AgentEvent.MembershipEnded over -> {
                int exitCode = explain(over.ending());
                command.membershipEnded();
                yield OptionalInt.of(exitCode);
            }
        };
    }

    private void live(Life life) {
        Membership.Ending ending;
        try {
            ending = life.live();
        } catch (RuntimeException e) {
            ending = new Membership.Ending.Refused("the agent failed: " + e);
        }
        tell(new AgentEvent.MembershipEnded(ending));
    }

    /** Asks the membership to end, and waits no longer than its time limit. */
    private void leave() throws InterruptedException {
        stop.request(LEAVE_LIMIT);
        long waitNanos = stop.remaining().toNanos();
        while (waitNanos > 0) {
            AgentEvent happening = happenings.poll(waitNanos, TimeUnit.NANOSECONDS);
            if (happening instanceof AgentEvent.MembershipEnded) {
                return;
            }
            waitNanos = stop.remaining().toNanos();
        }
    }

    private int explain(Membership.Ending ending) {
        return switch (ending) {
            case Membership.Ending.Stopped _ -> ExitCode.LEFT;
            case Membership.Ending.Refused refused -> {
                errors.say(refused.message());
                yield ExitCode.REFUSED;
            }
            case Membership.Ending.NameTaken taken -> {
                errors.say("skipping the command, because " + taken.message());
                yield ExitCode.SKIPPED;
            }
            case Membership.Ending.TakenAway taken -> {
                errors.say(taken.message());
                yield ExitCode.TAKEN_AWAY;
            }
        };
    }

    /** If the queue is full, further signals are dropped, because they add nothing. Events that end the agent wait. */
    private void tell(AgentEvent happening) {
        if (happening instanceof AgentEvent.Signalled) {
            happenings.offer(happening);
            return;
        }
        try {
            happenings.put(happening);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** An event for the agent's main thread, in the order of arrival. */
    sealed interface AgentEvent {
        /** The membership is confirmed: for the first time under this incarnation, or again. */
        record Believes(long incarnation) implements AgentEvent {}

        /** The member's lease has run out. */
        record Fenced(long incarnation) implements AgentEvent {}

        /** The membership's thread has finished. */
        record MembershipEnded(Membership.Ending ending) implements AgentEvent {}

        /** A signal arrived. */
        record Signalled(Signals signal) implements AgentEvent {}

        /** The command ended with this code. */
        record CommandEnded(int exitCode) implements AgentEvent {}
    }
}
