package io.groupmembership.sidecar.member;

import io.groupmembership.protocol.heartbeat.HeartbeatKey;
import io.groupmembership.protocol.lease.OwnState;
import io.groupmembership.sidecar.cluster.GroupEventJson;
import io.groupmembership.sidecar.cluster.HttpCall;
import io.groupmembership.sidecar.cluster.NodeList;
import io.groupmembership.sidecar.cluster.NodeRequest;
import io.groupmembership.sidecar.cluster.OwnStateJson;
import io.groupmembership.sidecar.rules.Addresses;
import io.groupmembership.sidecar.rules.Errand;
import io.groupmembership.sidecar.rules.Following;
import io.groupmembership.sidecar.rules.GroupEvent;
import io.groupmembership.sidecar.rules.Joining;
import io.groupmembership.sidecar.rules.Life;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** Carries out the errands of the member's {@link Life}, one after the other. */
public final class Membership implements Life.Links {
    private static final Duration CONNECT_LIMIT = Duration.ofSeconds(1);
    private static final Duration GOODBYE_CONNECT_LIMIT = Duration.ofMillis(300);
    private static final Duration HEAD_LIMIT = Duration.ofSeconds(10);

    /** A group's stream has something at least every 15 seconds. */
    private static final Duration SILENCE_LIMIT = Duration.ofSeconds(45);

    private final NodeList nodes;
    private final GroupPath path;
    private final StatusBoard board;
    private final JoinCalls joins;
    private final AddressChoice choice;
    private final Heartbeats heartbeats;

    public Membership(
            NodeList nodes,
            GroupPath path,
            StatusBoard board,
            Map<String, String> metadata,
            AddressChoice choice,
            Heartbeats heartbeats) {
        this.nodes = nodes;
        this.path = path;
        this.board = board;
        this.joins = new JoinCalls(nodes, path, board, metadata);
        this.choice = choice;
        this.heartbeats = heartbeats;
    }

    @Override
    public void adopt(long incarnation, Optional<HeartbeatKey> key) {
        key.ifPresent(one -> nodes.proveWith(new Prover(path.memberId(), incarnation, one)));
        heartbeats.adopt(incarnation, key);
    }

    @Override
    public void end() {
        heartbeats.end();
    }

    @Override
    public void disconnect() {
        nodes.disconnect();
    }

    @Override
    public void repeat(Joining.Request join) {
        joins.repeat(join);
    }

    /** Runs until the member's life has ended. */
    public Errand.End live() throws InterruptedException {
        try (Worker _ = new Worker("lead", new LeadCalls(nodes, path, board)::sendNext);
                ShardCalls _ = new ShardCalls(nodes, path, board);
                Worker _ = nodes.usesTls() ? new Worker("spare", new LeaderConnection(nodes, board)::refresh) : null) {
            nodes.hintWith(() -> board.apply(agent -> agent.life().hint()));
            board.tell(agent -> agent.life().begin(this));
            while (true) {
                switch (board.await(agent -> agent.life().next())) {
                    case Errand.ChooseAddress errand -> chooseAddress(errand);
                    case Errand.Join errand -> call(call -> joins.send(call, errand));
                    case Errand.Follow errand -> call(call -> follow(call, errand));
                    case Errand.SayGoodbye errand -> call(call -> sayGoodbye(call, errand));
                    case Errand.AskApplication _ -> {
                        Optional<String> whySilent = heartbeats.whySilent();
                        board.tell(agent -> agent.life().applicationAsked(whySilent));
                    }
                    case Errand.End end -> {
                        nodes.disconnect();
                        return end;
                    }
                }
            }
        }
    }

    private void chooseAddress(Errand.ChooseAddress errand) {
        try {
            Addresses addresses = choice.choose(errand.remoteNodes());
            board.tell(_ -> errand.joining().chose(addresses));
        } catch (AddressChoice.Unusable | IOException e) {
            board.tell(_ -> errand.joining().foundNoAddress(ErrorLines.describe(e), !(e instanceof IOException)));
        }
    }

    /** @param exchange returns whether to try another node next */
    private void call(Predicate<HttpCall> exchange) {
        HttpCall call = nodes.repeatableCall(nodes.current());
        try {
            board.tell(agent -> agent.life().lane().abortsBy(() -> HttpCall.abort(call)));
            if (exchange.test(call)) {
                nodes.failed(call.node());
            }
        } finally {
            HttpCall.abort(call);
        }
    }

    private boolean follow(HttpCall call, Errand.Follow errand) {
        Following following = errand.following();
        String after = errand.after().isPresent() ? Long.toString(errand.after().getAsLong()) : null;
        String target = errand.instance()
                .map(instance -> path.ownState(errand.incarnation(), instance))
                .orElseGet(path::watch);
        try {
            call.send(NodeRequest.watch(target, after), CONNECT_LIMIT, HEAD_LIMIT);
            if (call.status() != 200) {
                String why = call.node() + ": " + call.problem().detail();
                return board.apply(_ -> following.ended(call.status(), Optional.of(why)));
            }
            call.readEvents(
                    SILENCE_LIMIT,
                    () -> board.tell(_ -> following.progressed()),
                    (type, data) -> {
                        if (!type.equals(OwnState.EVENT)) {
                            return GroupEventJson.read(data, path.memberId(), errand.incarnation());
                        }
                        call.limitEachRead(Duration.ofNanos(OwnState.SILENCE_LIMIT_NANOS));
                        return GroupEvent.of(OwnStateJson.read(data), path.memberId());
                    },
                    event -> board.apply(_ -> following.received(event)));
            return board.apply(_ -> following.ended(200, Optional.empty()));
        } catch (IOException e) {
            return board.apply(_ -> following.ended(0, Optional.of(ErrorLines.describe(call, e))));
        }
    }

    private boolean sayGoodbye(HttpCall call, Errand.SayGoodbye errand) {
        try {
            call.send(path.goodbye(errand.request()), GOODBYE_CONNECT_LIMIT, errand.limit());
            if (call.status() < 300) {
                // a revocation is followed by a drain, which can then use the same connection
                call.skipBody();
            }
            String why = call.status() < 300
                    ? ""
                    : call.node() + ": " + call.problem().detail();
            return board.apply(_ -> errand.leaving().answered(call.status(), why));
        } catch (IOException e) {
            return board.apply(_ -> errand.leaving().answered(0, ErrorLines.describe(call, e)));
        }
    }
}
