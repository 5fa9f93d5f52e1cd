package io.groupmembership.e2e.chaos;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.groupmembership.e2e.chaos.RequestSender.Outcome;
import io.groupmembership.e2e.client.Group;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/**
 * Joins members of a group, has them leave, and reads its view. It also writes a key with the tokens of current, former
 * and future leaders, and reads it. The group is another every few seconds.
 */
final class GroupWorkloadClient implements WorkloadClient {
    private static final Duration EPOCH = Duration.ofSeconds(8);
    private static final List<String> TYPE = List.of("Content-Type", "application/json");
    private static final ObjectMapper JSON = new ObjectMapper();

    private final int client;
    private final String scope;
    private final History history;
    private final RequestSender caller;
    private final SplittableRandom random;
    private final String address;
    private final long beginNanos = System.nanoTime();
    private final Map<String, Long> mine = new LinkedHashMap<>();

    /** The tokens of the leaders that it has seen, the latest last. */
    private final List<Long> leaders = new ArrayList<>();

    private String group = "";
    private long values;
    private long members;

    /**
     * @param scope what the names of its groups begin with
     * @param address where members are reached, by TCP
     */
    GroupWorkloadClient(
            int client, String scope, History history, RequestSender caller, SplittableRandom random, String address) {
        this.client = client;
        this.scope = scope;
        this.history = history;
        this.caller = caller;
        this.random = random;
        this.address = address;
    }

    @Override
    public void next() throws IOException, InterruptedException {
        String now = scope + "-" + (System.nanoTime() - beginNanos) / EPOCH.toNanos();
        if (!now.equals(group)) {
            group = now;
            mine.clear();
            leaders.clear();
        }
        if (!leaders.isEmpty() && random.nextInt(3) == 0) {
            putIfLeader();
            getLed();
            return;
        }
        int die = random.nextInt(100);
        // one stays, so that the group is not forgotten
        if (die < 30 && mine.size() > 1) {
            leave(mine.keySet().iterator().next());
        } else if (die < 65) {
            join();
        } else {
            view();
        }
    }

    private String path() {
        return "/v1/namespaces/default/groups/" + group;
    }

    private void join() throws IOException, InterruptedException {
        String memberId = RequestSender.name(client, ++members);
        Operation operation = Operation.begin(client, group, "join").ofMember(memberId, 0);
        byte[] body = JSON.writeValueAsBytes(Group.joiner(memberId, address, "tcp"));
        switch (caller.write("POST", path() + "/members", body, TYPE)) {
            case Outcome.Answered answer -> {
                KeyWorkloadClient.expect(answer, 201);
                long incarnation = answer.json().path("incarnation").asLong();
                mine.put(memberId, incarnation);
                history.add(operation.changed(
                        incarnation, answer.json().path("view").asLong()));
            }
            case Outcome.Unknown _ -> history.add(operation);
            case Outcome.NotDone _ -> {}
        }
    }

    private void leave(String memberId) throws IOException, InterruptedException {
        Long incarnation = mine.remove(memberId);
        if (incarnation == null) {
            return;
        }
        Operation operation = Operation.begin(client, group, "leave").ofMember(memberId, incarnation);
        String path = path() + "/members/" + memberId + "?incarnation=" + incarnation;
        switch (caller.write("DELETE", path, new byte[0], List.of())) {
            case Outcome.Answered answer -> {
                KeyWorkloadClient.expect(answer, 200, 404);
                history.add(
                        answer.status() == 200
                                ? operation.changed(
                                        incarnation, answer.json().path("view").asLong())
                                : operation.refused(0));
            }
            case Outcome.Unknown _ -> history.add(operation);
            case Outcome.NotDone _ -> {}
        }
    }

    private void putIfLeader() throws IOException, InterruptedException {
        long token = switch (random.nextInt(4)) {
            case 0 -> leaders.get(random.nextInt(leaders.size()));
            case 1 -> mine.values().stream().findFirst().orElse(leaders.getLast());
            default -> leaders.getLast();
        };
        Operation operation = Operation.begin(client, group, "put-if-leader")
                .withToken(token)
                .ofValue(RequestSender.name(client, ++values));
        byte[] body = operation.value().getBytes(StandardCharsets.UTF_8);
        switch (caller.write("PUT", path() + "/if-leader/" + token + "/kv/led/" + group, body, List.of())) {
            case Outcome.Answered answer -> {
                KeyWorkloadClient.expect(answer, 200, 201, 409);
                history.add(
                        answer.status() == 409
                                ? operation.refused(0)
                                : operation.done(operation.value(), answer.version()));
            }
            case Outcome.Unknown _ -> history.add(operation);
            case Outcome.NotDone _ -> {}
        }
    }

    private void getLed() throws IOException, InterruptedException {
        Operation operation = Operation.begin(client, group, "get-led");
        if (caller.read("/v1/namespaces/default/kv/led/" + group) instanceof Outcome.Answered answer) {
            KeyWorkloadClient.expect(answer, 200, 404);
            history.add(operation.done(answer.status() == 200 ? answer.text() : "", answer.version()));
        }
    }

    private void view() throws IOException, InterruptedException {
        Operation operation = Operation.begin(client, group, "view");
        if (caller.read(path()) instanceof Outcome.Answered answer) {
            KeyWorkloadClient.expect(answer, 200, 404);
            Map<String, Long> incarnations = new HashMap<>();
            long number = 0;
            if (answer.status() == 200) {
                JsonNode view = answer.json();
                incarnations.putAll(Group.incarnations(view));
                number = view.path("view").asLong();
                incarnations.values().stream().min(Long::compare).ifPresent(leaders::add);
            }
            history.add(operation.viewed(number, incarnations));
        }
    }
}
