package io.groupmembership.e2e.leaders;

import io.groupmembership.e2e.processes.AgentProcess;
import io.groupmembership.e2e.processes.PacketFilter;
import io.groupmembership.e2e.processes.Signal;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A member that may lead: its application, and its agent, which can be stopped and started again. */
public final class Candidate {
    interface Launch {
        AgentProcess start() throws IOException;
    }

    private enum State {
        RUNNING,
        PAUSED,
        ENDING
    }

    private final String memberId;
    private final Launch launch;
    private final Application application;
    private final int groupId;
    private final List<AgentProcess> earlierAgents = new ArrayList<>();
    private AgentProcess agent;

    private State state = State.RUNNING;

    /** @param groupId the group of users in which its agent runs, if it has a command */
    Candidate(String memberId, Launch launch, Application application, int groupId) throws IOException {
        this.groupId = groupId;
        this.memberId = memberId;
        this.launch = launch;
        this.application = application;
        this.agent = launch.start();
    }

    public String memberId() {
        return memberId;
    }

    public Application application() {
        return application;
    }

    synchronized AgentProcess agent() {
        return agent;
    }

    /** Whether its agent is neither paused nor was told to end. */
    public synchronized boolean isUndisturbed() {
        return state == State.RUNNING;
    }

    synchronized boolean hasEndedByItself() {
        return state != State.ENDING && !agent.isAlive();
    }

    public synchronized void pause() throws IOException, InterruptedException {
        if (state == State.RUNNING) {
            agent.signal(Signal.STOP);
            state = State.PAUSED;
        }
    }

    /** A paused agent gets the signal when it continues. */
    public synchronized void terminate() throws IOException, InterruptedException {
        agent.terminate();
        resume();
        state = State.ENDING;
    }

    public synchronized void kill() {
        agent.killAlone();
        state = State.ENDING;
    }

    public synchronized void killDuringLaunch(Duration delay) {
        agent.killDuringLaunch(delay);
        state = State.ENDING;
    }

    /** End the agent afterwards, because only its output shows its incarnation. */
    public synchronized void closeOutput() {
        agent.closeOutput();
    }

    /** Drops what its agent sends to this port. Heartbeats go on. */
    public PacketFilter cutHttp(int port) throws IOException, InterruptedException {
        return PacketFilter.tcpOf(groupId, List.of(port));
    }

    public boolean hasJoined() throws IOException {
        return agent().lastIncarnation() != 0;
    }

    /** The launchers that its killed agents have left behind. */
    synchronized List<ProcessHandle> orphans() {
        return earlierAgents.stream()
                .flatMap(earlier -> earlier.orphans().stream())
                .toList();
    }

    synchronized void end() {
        agent.end();
        state = State.ENDING;
        application.end();
    }

    /** Lets a paused agent continue, and replaces one that was told to end, once it has ended. */
    public synchronized void revive() throws IOException, InterruptedException {
        resume();
        if (state == State.ENDING) {
            agent.exitStatus();
            earlierAgents.add(agent);
            agent = launch.start();
            state = State.RUNNING;
        }
    }

    private void resume() throws IOException, InterruptedException {
        if (state == State.PAUSED) {
            agent.signal(Signal.CONT);
            state = State.RUNNING;
        }
    }
}
