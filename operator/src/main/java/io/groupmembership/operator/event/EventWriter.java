package io.groupmembership.operator.event;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.MicroTime;
import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.ObjectReferenceBuilder;
import io.fabric8.kubernetes.api.model.events.v1.EventBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.HexFormat;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes events. The same event for the same object is repeated only after half an hour. An event that can't be written
 * is lost, which is acceptable for events.
 */
public final class EventWriter {
    private static final Logger LOG = LoggerFactory.getLogger(EventWriter.class);
    private static final String CONTROLLER = "operator.groupmembership.io";
    private static final int MAX_MESSAGE_LENGTH = 1_000;

    /** Leaves room for the suffix in a name of 253 characters. */
    private static final int NAME_CHARACTERS = 230;

    /** A wait becomes a warning after this time, which is long enough for a new cluster to start. */
    private static final Duration WARN_AFTER = Duration.ofMinutes(2);

    /** The API server accepts microseconds, no more. */
    private static final DateTimeFormatter MICROSECONDS =
            DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSSSSS'Z'");

    private static final AtomicLong LAST_NAME_NANOS = new AtomicLong();

    private final KubernetesClient kubernetes;
    private final String instance;
    private final InstantSource clock;
    private final EventDeduplicator deduplicator;

    /** @param instance the name of this process's pod */
    public EventWriter(KubernetesClient kubernetes, String instance, InstantSource clock) {
        this.kubernetes = kubernetes;
        this.instance = instance;
        this.clock = clock;
        this.deduplicator = new EventDeduplicator(clock);
    }

    public enum Type {
        NORMAL("Normal"),
        WARNING("Warning");

        private final String word;

        Type(String word) {
            this.word = word;
        }

        /** Waiting is part of a healthy start, so only a long wait is a warning. */
        public static Type ofWait(Instant since, Instant now) {
            return now.isBefore(since.plus(WARN_AFTER)) ? NORMAL : WARNING;
        }
    }

    /**
     * @param regarding what the event is about
     * @param action what was done or decided, one word in CamelCase
     * @param reason why, one word in CamelCase
     */
    public void write(HasMetadata regarding, Type type, String action, String reason, String message) {
        write(reference(regarding), type, action, reason, message);
    }

    /** Warns of something that is found again at each check, whatever other events the object gets in between. */
    public void writeRecurringWarning(HasMetadata regarding, String reason, String message) {
        if (deduplicator.recordIfNew(regarding.getMetadata().getUid() + reason, message)) {
            create(reference(regarding), Type.WARNING, "Report", reason, message);
        }
    }

    private static ObjectReference reference(HasMetadata regarding) {
        return new ObjectReferenceBuilder()
                .withApiVersion(regarding.getApiVersion())
                .withKind(regarding.getKind())
                .withNamespace(regarding.getMetadata().getNamespace())
                .withName(regarding.getMetadata().getName())
                .withUid(regarding.getMetadata().getUid())
                .build();
    }

    public void write(ObjectReference regarding, Type type, String action, String reason, String message) {
        if (deduplicator.recordIfNew(regarding.getUid(), type.word + action + '\0' + reason + '\0' + message)) {
            create(regarding, type, action, reason, message);
        }
    }

    private void create(ObjectReference regarding, Type type, String action, String reason, String message) {
        try {
            kubernetes
                    .events()
                    .v1()
                    .events()
                    .inNamespace(regarding.getNamespace())
                    .resource(new EventBuilder()
                            .withNewMetadata()
                            .withNamespace(regarding.getNamespace())
                            .withName(name(regarding.getName(), clock.instant()))
                            .endMetadata()
                            .withEventTime(new MicroTime(
                                    MICROSECONDS.format(clock.instant().atOffset(ZoneOffset.UTC))))
                            .withReportingController(CONTROLLER)
                            .withReportingInstance(instance)
                            .withRegarding(regarding)
                            .withType(type.word)
                            .withAction(action)
                            .withReason(reason)
                            .withNote(
                                    message.length() <= MAX_MESSAGE_LENGTH
                                            ? message
                                            : message.substring(0, MAX_MESSAGE_LENGTH))
                            .build())
                    .create();
        } catch (KubernetesClientException e) {
            LOG.info("could not write an event ({} {}: {}): {}", regarding.getName(), reason, message, e.getMessage());
        }
    }

    /**
     * Returns a name that sorts after those of the object's earlier events. {@code kubectl describe} sorts events by a
     * field that this API does not let us set, and so leaves them in the order of their names.
     */
    static String name(String object, Instant time) {
        long now = ChronoUnit.NANOS.between(Instant.EPOCH, time);
        String start = object.substring(0, Math.min(object.length(), NAME_CHARACTERS));
        return start.replaceFirst("[.-]+$", "") + "."
                + HexFormat.of().toHexDigits(LAST_NAME_NANOS.updateAndGet(last -> Math.max(last + 1, now)));
    }

    /** Refers to a pod as the subject of an event. */
    public static ObjectReference pod(String namespace, String name, String uid) {
        return new ObjectReferenceBuilder()
                .withApiVersion("v1")
                .withKind("Pod")
                .withNamespace(namespace)
                .withName(name)
                .withUid(uid)
                .build();
    }
}
