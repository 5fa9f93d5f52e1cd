package io.groupmembership.node.api.openapi;

import io.groupmembership.membership.Evidence;
import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.node.api.members.EvidenceValidation;
import io.groupmembership.protocol.Limits;
import io.groupmembership.protocol.NamespaceLimit;
import io.groupmembership.protocol.api.ShardFailure;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.eclipse.microprofile.openapi.OASFactory;
import org.eclipse.microprofile.openapi.models.OpenAPI;
import org.eclipse.microprofile.openapi.models.Operation;
import org.eclipse.microprofile.openapi.models.media.Schema;
import org.eclipse.microprofile.openapi.models.media.Schema.SchemaType;
import org.eclipse.microprofile.openapi.models.parameters.Parameter;

/**
 * Adds the limits of request fields to the OpenAPI document. They never exclude a valid value. Limits that depend on
 * another field, on the state or on the settings are left out.
 */
public final class FieldLimits {
    private static final String LABEL = "[a-z0-9]([-a-z0-9]*[a-z0-9])?";
    public static final String NAMESPACE = "^" + LABEL + "$";
    static final String GROUP = "^" + LABEL + "(\\." + LABEL + ")*$";
    static final String MEMBER_ID = "^[A-Za-z0-9]([-._A-Za-z0-9]*[A-Za-z0-9])?$";
    static final String KEY = "^(?!\\.\\.?(/|$))[-._:=A-Za-z0-9]+(/(?!\\.\\.?(/|$))[-._:=A-Za-z0-9]+)*$";
    static final String ADDRESS = "^(\\[[0-9A-Fa-f:.]+\\]|[^:\\[\\]]+):[0-9]{1,5}$";
    static final String ENTITY_TAG = "^(\\*|\"[!#-~]*\")$";

    private static final Map<String, List<String>> REQUIRED = Map.of(
            "JoinRequest", List.of("memberId", "address"),
            "BatchJoinRequest", List.of("members"),
            "EvidenceRequest", List.of("by", "members"),
            "Ended", List.of("memberId", "incarnation", "failed", "detail"),
            // otherwise a generated Go client has both a method and a field HasAddress
            "Member", List.of("memberId", "address", "incarnation"),
            "LeadRequest", List.of("memberId"),
            "Problem", List.of("type", "title", "status", "detail"));

    private FieldLimits() {}

    static void addTo(OpenAPI api) {
        Map<String, Schema> schemas = api.getComponents().getSchemas();
        REQUIRED.forEach((name, fields) -> in(schemas, name).setRequired(fields));
        List.of(
                        "JoinRequest",
                        "AmendRequest",
                        "BatchJoinRequest",
                        "EvidenceRequest",
                        "Ended",
                        "Policy",
                        "NamespaceLimits",
                        "ShardSettings",
                        "ShardReport",
                        "Released",
                        "FailedShard")
                .forEach(name -> in(schemas, name)
                        .setAdditionalPropertiesSchema(OASFactory.createSchema().booleanSchema(false)));
        join(in(schemas, "JoinRequest"));
        in(schemas, "AmendRequest").setMinProperties(1);
        in(in(schemas, "AmendRequest").getProperties(), "failedToken").setMinimum(BigDecimal.ONE);
        metadata(in(in(schemas, "AmendRequest").getProperties(), "metadata"));
        in(in(schemas, "AmendRequest").getProperties(), "token").setMinimum(BigDecimal.ONE);
        list(in(schemas, "BatchJoinRequest"), Limits.BATCH_MEMBERS);
        list(in(schemas, "EvidenceRequest"), EvidenceValidation.MAX_MEMBERS);
        text(in(in(schemas, "EvidenceRequest").getProperties(), "by"), Evidence.MAX_TEXT);
        Map<String, Schema> ended = in(schemas, "Ended").getProperties();
        name(in(ended, "memberId"), MEMBER_ID, Limits.MEMBER_ID_CHARACTERS);
        text(in(ended, "detail"), Evidence.MAX_TEXT);
        in(ended, "incarnation").setMinimum(BigDecimal.ONE);
        Map<String, Schema> policy = in(schemas, "Policy").getProperties();
        range(in(policy, "intervalMillis"), GroupPolicy.MIN_INTERVAL_MILLIS, GroupPolicy.MAX_INTERVAL_MILLIS);
        range(in(policy, "misses"), 1, GroupPolicy.MAX_MISSES);
        range(in(policy, "outlastMillis"), GroupPolicy.MIN_OUTLAST_MILLIS, GroupPolicy.MAX_OUTLAST_MILLIS);
        range(in(policy, "maxMembers"), 1, Limits.MAX_MEMBERS);
        in(policy, "seats").setEnumeration(List.of(1, 3));
        in(policy, "warning").setReadOnly(true);
        namespaceLimits(in(schemas, "NamespaceLimits").getProperties());
        range(in(in(schemas, "ShardSettings").getProperties(), "count"), 0, Limits.SHARDS);
        range(in(in(schemas, "ShardReport").getProperties(), "capacity"), 0, Limits.SHARDS);
        range(in(in(schemas, "Released").getProperties(), "shard"), 0, Limits.SHARDS - 1);
        range(in(in(schemas, "FailedShard").getProperties(), "shard"), 0, Limits.SHARDS - 1);
        range(in(in(schemas, "FailedShard").getProperties(), "exitCode"), 0, ShardFailure.LAST_EXIT_CODE);
        in(in(schemas, "ShardReport").getProperties(), "failures").setMaxItems(ShardFailure.MAX);
        in(in(schemas, "Released").getProperties(), "token").setMinimum(BigDecimal.ONE);
        api.getPaths()
                .getPathItems()
                .values()
                .forEach(path -> path.getOperations().values().forEach(FieldLimits::names));
    }

    private static void join(Schema join) {
        Map<String, Schema> fields = join.getProperties();
        name(in(fields, "memberId"), MEMBER_ID, Limits.MEMBER_ID_CHARACTERS);
        name(in(fields, "address"), ADDRESS, Limits.ADDRESS_CHARACTERS);
        text(in(fields, "heartbeatAddress"), Limits.ADDRESS_CHARACTERS);
        in(fields, "heartbeat").setEnumeration(List.of("udp", "tcp", "http"));
        in(fields, "instance").setFormat("uuid");
        in(fields, "replaces").setMinimum(BigDecimal.ONE);
        metadata(in(fields, "metadata"));
        join.setIfSchema(OASFactory.createSchema()
                .addProperty("heartbeat", OASFactory.createSchema().constValue("udp"))
                .required(List.of("heartbeat")));
        join.setThenSchema(OASFactory.createSchema().required(List.of("instance")));
    }

    private static void namespaceLimits(Map<String, Schema> fields) {
        Schema limits = OASFactory.createSchema()
                .addType(SchemaType.OBJECT)
                .additionalPropertiesSchema(OASFactory.createSchema().booleanSchema(false));
        for (NamespaceLimit limit : NamespaceLimit.values()) {
            limits.addProperty(
                    limit.word(),
                    OASFactory.createSchema()
                            .type(List.of(SchemaType.INTEGER, SchemaType.NULL))
                            .format("int64")
                            .minimum(BigDecimal.ZERO)
                            .description(limit.unit()));
        }
        in(fields, "managed").setReadOnly(true);
        in(fields, "defaults")
                .properties(limits.getProperties())
                .additionalPropertiesSchema(limits.getAdditionalPropertiesSchema());
        in(fields, "namespaces")
                .maxProperties(NamespaceLimit.MAX_NAMESPACES)
                .propertyNames(OASFactory.createSchema().pattern(NAMESPACE))
                .additionalPropertiesSchema(limits);
    }

    private static void metadata(Schema metadata) {
        metadata.setMaxProperties(Limits.METADATA_ENTRIES);
        metadata.setPropertyNames(OASFactory.createSchema().pattern("^[!-~]+$"));
    }

    private static void names(Operation operation) {
        if (operation.getParameters() == null) {
            return;
        }
        for (Parameter parameter : operation.getParameters()) {
            if (parameter.getIn() == Parameter.In.PATH) {
                Schema schema = OASFactory.createSchema().addType(SchemaType.STRING);
                switch (parameter.getName()) {
                    case "namespace" -> name(schema, NAMESPACE, Limits.NAME_CHARACTERS);
                    case "group" -> name(schema, GROUP, Limits.NAME_CHARACTERS);
                    case "key" -> name(schema, KEY, Limits.KEY_CHARACTERS);
                    case "shard" -> name(schema, "^(0|[1-9][0-9]*)$", 5);
                    case "token" -> name(schema, "^[1-9][0-9]*$", 18);
                    default -> name(schema, MEMBER_ID, Limits.MEMBER_ID_CHARACTERS);
                }
                parameter.setSchema(schema);
            }
        }
    }

    private static void name(Schema schema, String pattern, int maxCharacters) {
        schema.setPattern(pattern);
        text(schema, maxCharacters);
    }

    private static void text(Schema schema, int maxCharacters) {
        schema.setMinLength(1);
        schema.setMaxLength(maxCharacters);
    }

    private static void list(Schema schema, int max) {
        in(schema.getProperties(), "members").minItems(1).maxItems(max);
    }

    private static void range(Schema schema, long min, long max) {
        schema.setMinimum(BigDecimal.valueOf(min));
        schema.setMaximum(BigDecimal.valueOf(max));
    }

    /** Fails the build if a schema with limits is gone. */
    private static Schema in(Map<String, Schema> schemas, String name) {
        return Optional.ofNullable(schemas.get(name)).orElseThrow(() -> new IllegalStateException("no schema " + name));
    }
}
