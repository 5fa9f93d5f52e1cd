package io.groupmembership.node.api.groups;

import com.fasterxml.jackson.core.JsonGenerator;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.LeadEligibility;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.MemberSpec;
import io.groupmembership.node.api.state.StateReader;
import io.groupmembership.node.http.request.ResourceNames;
import io.groupmembership.node.http.response.LargeResponses;
import io.groupmembership.protocol.HostPort;
import io.groupmembership.protocol.PodRun;
import io.groupmembership.protocol.api.MemberState;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.enums.ParameterIn;
import org.eclipse.microprofile.openapi.annotations.enums.SchemaType;
import org.eclipse.microprofile.openapi.annotations.media.Content;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;

/**
 * The members of a group as scrape targets, for the {@code http_sd_configs} of Prometheus.
 *
 * <p>A group without members, or one that nobody has joined yet, is an empty list, not a 404: Prometheus keeps its old
 * targets unless the answer is 200.
 */
@Path("/v1/namespaces/{namespace}/groups/{group}")
@Produces(MediaType.APPLICATION_JSON)
@Tag(name = "groups")
public class PrometheusResource {
    private static final String LABEL = "__meta_groupmembership_";

    /** The metadata key that overrides the port of a member's address. */
    private static final String PORT = "prometheus.io/port";

    private static final Pattern PORT_NUMBER = Pattern.compile("[1-9][0-9]{0,4}");

    /** Characters that label names can't have. Prometheus rejects the whole list if there is one. */
    private static final Pattern NOT_IN_LABELS = Pattern.compile("[^a-zA-Z0-9]");

    private final StateReader reads;
    private final JsonBodyEncoder bodies;

    PrometheusResource(StateReader reads, JsonBodyEncoder bodies) {
        this.reads = reads;
        this.bodies = bodies;
    }

    /** One scrape target, as Prometheus reads it. */
    record ScrapeTarget(List<String> targets, Map<String, String> labels) {}

    @GET
    @Path("/prometheus")
    @Operation(
            operationId = "getPrometheusTargets",
            summary = "The members of a group as Prometheus scrape targets",
            description =
                    "In the format of `http_sd_configs`. The target is the member's address, with the port that its"
                            + " metadata `prometheus.io/port` names. The labels are `__meta_groupmembership_namespace`,"
                            + " `_group`, `_member` and `_metadata_KEY` for each metadata key, where `_` replaces"
                            + " characters that a label name can't have. A group that does not exist is an empty list.")
    @Parameter(
            name = MetadataFilter.PARAMETER,
            in = ParameterIn.QUERY,
            description = "Only members with this metadata, as for the view of a group",
            schema = @Schema(type = SchemaType.ARRAY, implementation = String.class))
    @APIResponse(
            responseCode = "200",
            description = "One entry for each member",
            content = @Content(schema = @Schema(type = SchemaType.ARRAY, implementation = ScrapeTarget.class)))
    public CompletionStage<Response> targets(
            @PathParam("namespace") String namespace,
            @PathParam("group") String groupName,
            @Context RoutingContext http) {
        GroupKey group = ResourceNames.group(namespace, groupName);
        MetadataFilter filter = MetadataFilter.of(http);
        return LargeResponses.of(
                http,
                reads.read(http, state -> ViewSnapshot.of(state, group))
                        .thenApply(ViewSnapshot::view)
                        .thenCompose(view ->
                                bodies.unshared(http, view.members().size(), JsonBodyEncoder.REFERENCE_BYTES, json -> {
                                    Optional<Member> leader = LeadEligibility.findLeader(view.members());
                                    json.writeStartArray();
                                    for (Member member : filter.select(view.members())) {
                                        if (isTarget(member, leader)) {
                                            write(json, group, member);
                                        }
                                    }
                                    json.writeEndArray();
                                })));
    }

    /**
     * A member is a target if it would get traffic but for a drain or its pod's readiness. Its application still runs
     * then, and Prometheus's own pod discovery lists such pods too.
     */
    private static boolean isTarget(Member member, Optional<Member> leader) {
        boolean leads = leader.isPresent() && leader.get().incarnation() == member.incarnation();
        return MemberState.of(
                        leads, false, !failsItsCheck(member), member.spec().hasLeaderCommand())
                .getsTraffic();
    }

    private static boolean failsItsCheck(Member member) {
        MemberSpec spec = member.spec();
        return member.eligibility().unready()
                && (spec.standsBy()
                        || (spec.leadsWhenReady()
                                && PodRun.ofMember(spec.metadata()).isEmpty()));
    }

    private static void write(JsonGenerator json, GroupKey group, Member member) throws IOException {
        Map<String, String> metadata = member.spec().metadata();
        json.writeStartObject();
        json.writeArrayFieldStart("targets");
        json.writeString(address(member.spec().address(), metadata));
        json.writeEndArray();
        json.writeObjectFieldStart("labels");
        json.writeStringField(LABEL + "namespace", group.namespace());
        json.writeStringField(LABEL + "group", group.name());
        json.writeStringField(LABEL + "member", member.memberId());
        Set<String> written = new HashSet<>();
        for (Map.Entry<String, String> entry : metadata.entrySet()) {
            String name = NOT_IN_LABELS.matcher(entry.getKey()).replaceAll("_");
            // two keys may give the same label name, and the first one wins
            if (written.add(name)) {
                json.writeStringField(LABEL + "metadata_" + name, entry.getValue());
            }
        }
        json.writeEndObject();
        json.writeEndObject();
    }

    private static String address(String address, Map<String, String> metadata) {
        String port = metadata.getOrDefault(PORT, "");
        return PORT_NUMBER.matcher(port).matches() && Integer.parseInt(port) <= 65_535
                ? new HostPort(HostPort.parse(address).host(), Integer.parseInt(port)).toString()
                : address;
    }
}
