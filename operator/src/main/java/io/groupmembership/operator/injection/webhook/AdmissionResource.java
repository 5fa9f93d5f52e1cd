package io.groupmembership.operator.injection.webhook;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.groupmembership.operator.injection.webhook.AdmissionHandler.AdmissionAnswer;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.util.function.Consumer;

/** The endpoint for the API server: {@code POST /mutate}. A refusal is a valid review, so its status is 200. */
@Path("/mutate")
@Consumes(MediaType.WILDCARD)
@Produces({MediaType.APPLICATION_JSON, MediaType.TEXT_PLAIN})
public final class AdmissionResource {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final AdmissionHandler admission;
    private final AdmissionHandler selfTest;
    private final MeterRegistry metrics;

    AdmissionResource(AdmissionLookup lookup, InjectionSettings settings, MeterRegistry metrics) {
        this.admission = new AdmissionHandler(lookup, settings);
        this.selfTest = new AdmissionHandler(new SelfTestLookup(), settings);
        this.metrics = metrics;
    }

    @POST
    public Response review(byte[] body) throws JsonProcessingException {
        return respond(admission.answer(body), this::count);
    }

    /** Serves the {@link WebhookSelfTest}. It neither reads nor writes anything in Kubernetes, and is not counted. */
    @POST
    @Path("/self-test")
    public Response selfTest(byte[] body) throws JsonProcessingException {
        return respond(selfTest.answer(body), _ -> {});
    }

    private static Response respond(AdmissionAnswer answer, Consumer<String> onOutcome) throws JsonProcessingException {
        return switch (answer) {
            case AdmissionAnswer.Reviewed reviewed -> {
                onOutcome.accept(reviewed.outcome());
                yield Response.ok(JSON.writeValueAsBytes(reviewed.review()), MediaType.APPLICATION_JSON_TYPE)
                        .build();
            }
            case AdmissionAnswer.NoReview(String problem) -> {
                onOutcome.accept("NoReview");
                yield Response.status(Response.Status.BAD_REQUEST)
                        .type(MediaType.TEXT_PLAIN_TYPE)
                        .entity(problem)
                        .build();
            }
        };
    }

    private void count(String outcome) {
        Counter.builder("gm.injection.reviews")
                .description("Pods that were sent to the webhook")
                .tag("outcome", outcome)
                .register(metrics)
                .increment();
    }
}
