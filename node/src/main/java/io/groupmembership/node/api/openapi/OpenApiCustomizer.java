package io.groupmembership.node.api.openapi;

import io.groupmembership.node.http.problem.Problems;
import io.groupmembership.protocol.ClusterHeader;
import io.groupmembership.protocol.Limits;
import io.quarkus.smallrye.openapi.OpenApiFilter;
import java.math.BigDecimal;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.eclipse.microprofile.openapi.OASFactory;
import org.eclipse.microprofile.openapi.OASFilter;
import org.eclipse.microprofile.openapi.models.Components;
import org.eclipse.microprofile.openapi.models.OpenAPI;
import org.eclipse.microprofile.openapi.models.Operation;
import org.eclipse.microprofile.openapi.models.PathItem;
import org.eclipse.microprofile.openapi.models.media.Content;
import org.eclipse.microprofile.openapi.models.media.Schema;
import org.eclipse.microprofile.openapi.models.media.Schema.SchemaType;
import org.eclipse.microprofile.openapi.models.parameters.Parameter;
import org.eclipse.microprofile.openapi.models.responses.APIResponse;

/**
 * Adds to the OpenAPI document what all requests have in common (problems, the idempotency key, the consistency of
 * reads), and the streams, which are not served by resources. Each operation has only one tag, because generators
 * declare it once for each tag.
 */
@OpenApiFilter(stages = OpenApiFilter.RunStage.BUILD)
public final class OpenApiCustomizer implements OASFilter {
    private static final String NAMESPACE_PATH = "/v1/namespaces/{namespace}";
    private static final String GROUP_PATH = "/v1/namespaces/{namespace}/groups/{group}";
    private static final String KEYS_PATH = "/v1/namespaces/{namespace}/kv";

    /** These paths are answered from the node's own state, so {@code consistency} does not apply. */
    private static final Set<String> LOCAL_READ_PATHS = Set.of("/v1/raft", "/v1/changes", "/v1/silent", "/v1/problems");

    private static final Map<String, String> PROBLEMS = Map.ofEntries(
            Map.entry("BadRequest", "The request is invalid: `field` names the field, header or parameter"),
            Map.entry("Unauthenticated", "The caller is not authenticated; never if access is open"),
            Map.entry("Forbidden", "The caller may not do this; the detail says what"),
            Map.entry("NotFound", "The resource does not exist"),
            Map.entry("NotAcceptable", "The answer is not available in any media type in Accept"),
            Map.entry("Conflict", "The state of the group does not allow it; `incarnation` is the current one"),
            Map.entry(
                    "ConditionFailed",
                    "The condition of If-Match or If-None-Match is false; the header ETag has the current version"),
            Map.entry("NotLeader", "`not-leader`: the token does not lead the group. Nothing was changed"),
            Map.entry("NotOwner", "`not-owner`: the token does not own the shard. Nothing was changed"),
            Map.entry("BodyTooLarge", "The body is larger than 4 MiB, or a value larger than 512 KiB"),
            Map.entry(
                    "TooEarly",
                    "Only for pods. Join: Kubernetes does not report the pod's address or its running application yet."
                            + " Leave: the agent has stopped, but the application is still running. Nothing was changed"),
            Map.entry("KeyReused", "The Idempotency-Key was used for another request before"),
            Map.entry(
                    "Overloaded",
                    "The node has too many waiting requests, the nodes take too long to replicate large values, or the"
                            + " caller exceeds its rate limit; nothing was changed"),
            Map.entry(
                    "Unavailable",
                    "No majority of the nodes answered in time, or the caller's rights can't be checked now; the detail"
                            + " says whether the outcome is unknown"),
            Map.entry("Full", "The cluster has no room for this, or a limit of the namespace does not allow it"));

    @Override
    public void filterOpenAPI(OpenAPI api) {
        addComponents(api);
        addStreams(api);
        completeFencedWrites(api);
        FieldDescriptions.addTo(api);
        FieldLimits.addTo(api);
        api.getPaths()
                .getPathItems()
                .forEach((path, item) ->
                        item.getOperations().forEach((method, operation) -> complete(path, method, operation)));
        SecuritySchemes.addTo(api);
    }

    /**
     * Gives each fenced write the body and the responses of its plain write: putValueIfLeader gets those of putValue.
     */
    private static void completeFencedWrites(OpenAPI api) {
        Map<String, Operation> byId = new TreeMap<>();
        api.getPaths()
                .getPathItems()
                .values()
                .forEach(item -> item.getOperations()
                        .values()
                        .forEach(operation -> byId.put(operation.getOperationId(), operation)));
        byId.forEach((id, fenced) -> {
            Operation plain = byId.get(id.replaceFirst("If(Leader|Owner)$", ""));
            if (plain != null && !id.equals(plain.getOperationId())) {
                fenced.setRequestBody(plain.getRequestBody());
                plain.getResponses().getAPIResponses().forEach(fenced.getResponses()::addAPIResponse);
            }
        });
    }

    private static void addComponents(OpenAPI api) {
        Components components = api.getComponents();
        // sorted, so that builds are reproducible
        new TreeMap<>(PROBLEMS)
                .forEach((name, description) -> components.addResponse(name, problem(name, description)));
        components.addResponse(
                "UnsupportedMediaType", problem("UnsupportedMediaType", "Content-Type is not application/json"));
        components.addResponse("Internal", problem("Internal", "The node failed; its log says why"));
        // refused before routing, so without a problem body
        components.addResponse("UriTooLong", empty("The request line is longer than 4 KiB; the answer has no body"));
        components.addResponse("HeadersTooLarge", empty("The headers are larger than 16 KiB; the answer has no body"));
        components.addSchema(
                "Event",
                OASFactory.createSchema()
                        .addType(SchemaType.OBJECT)
                        .addProperty(
                                "event",
                                type(SchemaType.STRING).enumeration(List.of("snapshot", "view", "reset", "member")))
                        .addProperty("id", type(SchemaType.STRING).pattern("^[0-9]+$"))
                        .addProperty("data", type(SchemaType.STRING).contentMediaType("application/json"))
                        .description("A server-sent event of the stream. `snapshot`: a whole View, for a new watcher."
                                + " `view`: a ViewChange, the difference from the previous view. `reset`: a"
                                + " whole View that replaces what the client has, because the changes since"
                                + " Last-Event-ID are no longer available. The id is the view number on a"
                                + " group's stream, and the log index on the stream of all groups, where only"
                                + " the last event of an index has one. A comment is sent every 3 seconds. The"
                                + " response header Gm-Idle-Timeout says after how many seconds of silence to use"
                                + " another node."));
        components.addSchema("ViewChange", viewChange());
    }

    private static Schema viewChange() {
        Schema left = OASFactory.createSchema()
                .addType(SchemaType.OBJECT)
                .addProperty("memberId", type(SchemaType.STRING))
                .addProperty("incarnation", type(SchemaType.INTEGER).format("int64"))
                .addProperty(
                        "reason",
                        type(SchemaType.STRING).enumeration(List.of("left", "crashed", "evicted", "replaced")));
        return OASFactory.createSchema()
                .addType(SchemaType.OBJECT)
                .description("The difference between a view and the previous one")
                .addProperty("namespace", type(SchemaType.STRING))
                .addProperty("group", type(SchemaType.STRING))
                .addProperty("view", type(SchemaType.INTEGER).format("int64"))
                .addProperty("leader", type(SchemaType.STRING))
                .addProperty("summary", type(SchemaType.STRING))
                .addProperty(
                        "joined",
                        type(SchemaType.ARRAY).items(OASFactory.createSchema().ref("Member")))
                .addProperty("left", type(SchemaType.ARRAY).items(left))
                .addProperty(
                        "amended",
                        type(SchemaType.ARRAY).items(OASFactory.createSchema().ref("Member")));
    }

    private static Operation streamOfGroups(String id, String summary) {
        return OASFactory.createOperation()
                .operationId(id)
                .addTag("watch")
                .summary(summary)
                .description("Starts with one `snapshot` for each group. To resume, send Last-Event-ID, a log index.")
                .addParameter(lastEventId())
                .responses(OASFactory.createAPIResponses()
                        .addAPIResponse(
                                "200",
                                OASFactory.createAPIResponse()
                                        .description("An endless stream")
                                        .content(content("text/event-stream", "Event"))));
    }

    private static void addStreams(OpenAPI api) {
        Operation watchAll = streamOfGroups("watchEverything", "A stream of every group's changes");
        api.getPaths().addPathItem("/v1/watch", OASFactory.createPathItem().GET(watchAll));
        Operation watchNamespace = streamOfGroups("watchNamespace", "A stream of the changes of a namespace's groups");
        api.getPaths().getPathItem(NAMESPACE_PATH + "/groups").getGET().getParameters().stream()
                .filter(parameter -> "namespace".equals(parameter.getName()))
                .forEach(watchNamespace::addParameter);
        api.getPaths()
                .addPathItem(
                        NAMESPACE_PATH + "/watch", OASFactory.createPathItem().GET(watchNamespace));
        api.addTag(OASFactory.createTag()
                .name("watch")
                .description(
                        "Streams of changes, as server-sent events. A node that has lost contact with a majority ends"
                                + " them, unless they have `consistency=stale`: resume at another node."));
        Operation view = api.getPaths().getPathItem(GROUP_PATH).getGET();
        view.addParameter(query("watch", "`true` asks for a stream of server-sent events")
                        .schema(type(SchemaType.BOOLEAN).defaultValue(false)))
                .addParameter(query(
                                "instance",
                                "For agents, with `watch`, `memberId` and `incarnation`: asks for events of type `member`,"
                                        + " each with the whole state of that member alone. It ends the member's earlier"
                                        + " stream at this node")
                        .schema(type(SchemaType.STRING).format("uuid")))
                .addParameter(query("memberId", "With `instance`").schema(type(SchemaType.STRING)))
                .addParameter(query("incarnation", "With `instance`")
                        .schema(type(SchemaType.INTEGER).format("int64")))
                .addParameter(lastEventId());
        addKeyStreams(api);
        addShardStream(api.getPaths().getPathItem(GROUP_PATH + "/members/{memberId}/shards"));
    }

    private static void addShardStream(PathItem path) {
        Operation stream = OASFactory.createOperation()
                .operationId("watchOwnShards")
                .addTag("watch")
                .summary("A stream of a member's shards")
                .description("Each event has the whole list. It ends the member's earlier stream at this node.")
                .parameters(path.getPOST().getParameters())
                .responses(OASFactory.createAPIResponses()
                        .addAPIResponse(
                                "200",
                                OASFactory.createAPIResponse()
                                        .description("An endless stream")
                                        .content(OASFactory.createContent()
                                                .addMediaType("text/event-stream", OASFactory.createMediaType()))));
        addResponseRef(stream, "404", "NotFound");
        path.setGET(stream);
    }

    private static void addKeyStreams(OpenAPI api) {
        api.getComponents()
                .addSchema(
                        "KeyEvent",
                        OASFactory.createSchema()
                                .addType(SchemaType.OBJECT)
                                .addProperty(
                                        "event",
                                        type(SchemaType.STRING)
                                                .enumeration(List.of("reset", "put", "delete", "synced")))
                                .addProperty("id", type(SchemaType.STRING))
                                .addProperty("data", type(SchemaType.STRING).contentMediaType("application/json"))
                                .description("A server-sent event of a stream of keys. `reset`: forget all keys, a"
                                        + " list follows. `put`: a Key with its value. `delete`: an object with `key`."
                                        + " `synced`: the list is complete. Events have ids only from then on."));
        for (String path : List.of(KEYS_PATH, KEYS_PATH + "/{key}")) {
            Operation read = api.getPaths().getPathItem(path).getGET();
            read.addParameter(query("watch", "`true` asks for a stream of server-sent events")
                            .schema(type(SchemaType.BOOLEAN).defaultValue(false)))
                    .addParameter(lastEventId().schema(type(SchemaType.STRING)));
            read.getResponses()
                    .getAPIResponse("200")
                    .getContent()
                    .addMediaType(
                            "text/event-stream",
                            OASFactory.createMediaType()
                                    .schema(OASFactory.createSchema().ref("KeyEvent")));
        }
    }

    private static Parameter lastEventId() {
        return header("Last-Event-ID", "Only for streams: the id of the last event that the client has")
                .schema(type(SchemaType.INTEGER).format("int64").minimum(BigDecimal.ZERO));
    }

    private static void complete(String path, PathItem.HttpMethod method, Operation operation) {
        if (!path.startsWith("/v1/")) {
            return;
        }
        sortPathParameters(path, operation);
        if (operation.getParameters() != null
                && operation.getParameters().stream().anyMatch(one -> "Last-Event-ID".equals(one.getName()))) {
            operation.addParameter(header(
                            ClusterHeader.NAME,
                            "Only for streams: this header of the response that had the last event. Another cluster"
                                    + " then sends a reset")
                    .schema(type(SchemaType.STRING)));
        }
        addResponseRef(operation, "400", "BadRequest");
        addResponseRef(operation, "414", "UriTooLong");
        addResponseRef(operation, "431", "HeadersTooLarge");
        addResponseRef(operation, "500", "Internal");
        if (method == PathItem.HttpMethod.GET) {
            addResponseRef(operation, "406", "NotAcceptable");
            if (!LOCAL_READ_PATHS.contains(path)) {
                consistency(operation);
            }
            if (path.contains("/kv/")) {
                operation.addParameter(
                        header("If-None-Match", "`\"version\"`: answers 304 if the key still has this version")
                                .schema(entityTag()));
            }
            return;
        }
        addResponseRef(operation, "413", "BodyTooLarge");
        addResponseRef(operation, "422", "KeyReused");
        operation.addParameter(header(
                        "Idempotency-Key",
                        "Identifies the request, 1 to 128 printable ASCII characters. A retry with the same key gets"
                                + " the same answer and changes nothing, on every node and across restarts")
                .schema(type(SchemaType.STRING)
                        .pattern("^[ -~]+$")
                        .minLength(1)
                        .maxLength(Limits.IDEMPOTENCY_KEY_CHARACTERS)));
        if (path.contains("/kv/")) {
            operation.addParameter(
                    header("If-Match", "`*`: only if the key exists; `\"version\"`: only if it has this version")
                            .schema(entityTag()));
            operation.addParameter(header(
                            "If-None-Match",
                            "`*`: only if the key does not exist; `\"version\"`: only if it has another version")
                    .schema(entityTag()));
        } else if (operation.getRequestBody() != null) {
            addResponseRef(operation, "415", "UnsupportedMediaType");
        }
    }

    /** Generated clients take their arguments in this order, so it must be that of the path. */
    private static void sortPathParameters(String path, Operation operation) {
        if (operation.getParameters() != null) {
            operation.setParameters(operation.getParameters().stream()
                    .sorted(Comparator.comparingInt(parameter -> parameter.getIn() == Parameter.In.PATH
                            ? path.indexOf("{" + parameter.getName() + "}")
                            : path.length()))
                    .toList());
        }
    }

    private static void consistency(Operation operation) {
        if (operation.getParameters() != null) {
            operation.getParameters().stream()
                    .filter(parameter -> "consistency".equals(parameter.getName()))
                    .toList()
                    .forEach(operation::removeParameter);
        }
        operation.addParameter(query(
                        "consistency",
                        "`stale`: read this node's state without asking the others; linearizable if absent")
                .schema(type(SchemaType.STRING).enumeration(List.of("stale"))));
    }

    /**
     * Adds a response, unless the operation describes it itself. A generated default is replaced: it has no content.
     */
    static void addResponseRef(Operation operation, String status, String response) {
        APIResponse there = operation.getResponses().getAPIResponse(status);
        if (there == null || (there.getRef() == null && there.getContent() == null)) {
            operation
                    .getResponses()
                    .addAPIResponse(status, OASFactory.createAPIResponse().ref(response));
        }
    }

    private static APIResponse empty(String description) {
        return OASFactory.createAPIResponse().description(description);
    }

    private static APIResponse problem(String name, String description) {
        APIResponse response = OASFactory.createAPIResponse()
                .description(description)
                .content(content(Problems.MEDIA_TYPE, "Problem"));
        if (name.equals("Overloaded") || name.equals("Unavailable") || name.equals("TooEarly")) {
            response.addHeader(
                    "Retry-After",
                    OASFactory.createHeader()
                            .description("seconds to wait before a retry")
                            .schema(type(SchemaType.INTEGER)));
        }
        return response;
    }

    private static Content content(String mediaType, String schema) {
        return OASFactory.createContent()
                .addMediaType(
                        mediaType,
                        OASFactory.createMediaType()
                                .schema(OASFactory.createSchema().ref(schema)));
    }

    private static Parameter query(String name, String description) {
        return OASFactory.createParameter().name(name).in(Parameter.In.QUERY).description(description);
    }

    private static Parameter header(String name, String description) {
        return OASFactory.createParameter().name(name).in(Parameter.In.HEADER).description(description);
    }

    private static Schema entityTag() {
        return type(SchemaType.STRING).pattern(FieldLimits.ENTITY_TAG);
    }

    private static Schema type(SchemaType type) {
        return OASFactory.createSchema().addType(type);
    }
}
