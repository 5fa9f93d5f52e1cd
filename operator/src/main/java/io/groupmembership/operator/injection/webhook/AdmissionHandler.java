package io.groupmembership.operator.injection.webhook;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Status;
import io.fabric8.kubernetes.api.model.StatusBuilder;
import io.fabric8.kubernetes.api.model.admission.v1.AdmissionResponse;
import io.fabric8.kubernetes.api.model.admission.v1.AdmissionReview;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.groupmembership.operator.injection.annotations.AdmissionDenial;
import io.groupmembership.operator.injection.annotations.AdmissionDeniedException;
import io.groupmembership.operator.injection.annotations.MemberPod;
import io.groupmembership.operator.injection.placement.GroupPlacement;
import io.groupmembership.operator.injection.sidecar.InjectionPlan;
import io.groupmembership.operator.injection.webhook.AdmissionLookup.Result;
import io.groupmembership.operator.injection.webhook.InjectionDecision.AlreadyInjected;
import io.groupmembership.operator.injection.webhook.InjectionDecision.Inject;
import io.groupmembership.operator.injection.webhook.InjectionDecision.NotOurs;
import io.groupmembership.operator.injection.webhook.InjectionDecision.Readmit;
import io.groupmembership.operator.injection.webhook.InjectionDecision.Refuse;
import io.groupmembership.protocol.Names;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.jboss.logging.Logger;

/**
 * Answers an AdmissionReview (admission.k8s.io/v1). Every request gets an answer: an error if the body is not a review,
 * permission if it is about neither a pod nor a Service, a refusal if the pod is unreadable.
 */
final class AdmissionHandler {
    private static final Logger LOG = Logger.getLogger(AdmissionHandler.class);
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String API_VERSION = "admission.k8s.io/v1";
    private static final int ATTEMPTS = 3;

    private final AdmissionLookup lookup;
    private final InjectionSettings settings;

    AdmissionHandler(AdmissionLookup lookup, InjectionSettings settings) {
        this.lookup = lookup;
        this.settings = settings;
    }

    AdmissionAnswer answer(byte[] body) {
        JsonNode review;
        try {
            review = JSON.readTree(body);
        } catch (IOException e) {
            return new AdmissionAnswer.NoReview("the body is not JSON");
        }
        if (!API_VERSION.equals(review.path("apiVersion").asText())
                || !"AdmissionReview".equals(review.path("kind").asText())) {
            return new AdmissionAnswer.NoReview("the body must be an AdmissionReview of " + API_VERSION);
        }
        JsonNode request = review.path("request");
        String uid = request.path("uid").asText();
        if (uid.isEmpty()) {
            return new AdmissionAnswer.NoReview("request.uid is required");
        }
        if (isAbout("services", request)) {
            return reviewService(uid, request);
        }
        String operation = request.path("operation").asText();
        return isAbout("pods", request) && List.of("CREATE", "UPDATE").contains(operation)
                ? answer(
                        uid,
                        request.path("namespace").asText(),
                        request.path("object"),
                        operation.equals("CREATE"),
                        request.path("dryRun").asBoolean())
                : reviewed(allowed(uid), "notOurs");
    }

    private static AdmissionAnswer reviewService(String uid, JsonNode request) {
        try {
            return reviewed(
                    patched(
                            uid,
                            LeaderServiceMutator.patch(request.path("object"), request.path("oldObject")),
                            List.of()),
                    "service");
        } catch (AdmissionDeniedException e) {
            return reviewed(
                    denied(
                            uid,
                            e.denial().reason().code(),
                            "Invalid",
                            e.denial().message()),
                    e.denial().reason().word());
        }
    }

    private static boolean isAbout(String kind, JsonNode request) {
        JsonNode resource = request.path("resource");
        return resource.path("group").asText().isEmpty()
                && kind.equals(resource.path("resource").asText())
                && request.path("subResource").asText().isEmpty();
    }

    /** @param isNew false for a change of the pod's label, which is the only update that the API server sends */
    private AdmissionAnswer answer(String uid, String namespace, JsonNode object, boolean isNew, boolean dryRun) {
        Pod pod;
        try {
            pod = JSON.treeToValue(object, Pod.class);
        } catch (JsonProcessingException | IllegalArgumentException e) {
            return unreadable(uid);
        }
        if (pod == null || !object.path("spec").isObject() || namespace.isEmpty()) {
            return unreadable(uid);
        }
        if (!isNew && (MemberPod.sidecarCluster(pod).isEmpty() || MemberPod.isRelabelled(pod))) {
            return reviewed(allowed(uid), "notOurs");
        }
        return switch (lookup.read(namespace)) {
            case Result.Unknown(String reason) -> unavailable(uid, reason);
            case Result.Known known -> reviewPod(uid, pod, object, known, isNew, dryRun);
        };
    }

    private static AdmissionAnswer unavailable(String uid, String reason) {
        return reviewed(
                denied(uid, 503, "ServiceUnavailable", "can't inject the sidecar yet, try again: " + reason),
                "NotReady");
    }

    /**
     * Decides about the pod and reserves its cluster. It retries if another pod of the group reserved one first, and
     * returns empty if that keeps happening.
     */
    private Optional<InjectionDecision> decide(Pod pod, Result.Known known, boolean isNew, boolean dryRun) {
        Optional<String> group =
                MemberPod.group(pod).filter(name -> Names.groupProblem(name).isEmpty() && !MemberPod.isRelabelled(pod));
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            GroupPlacement placement = group.map(
                            name -> lookup.placement(known.namespace().name(), name))
                    .orElse(GroupPlacement.NONE);
            InjectionDecision decision = isNew
                    ? InjectionDecision.of(pod, known, placement.clusters(), settings)
                    : InjectionDecision.ofRestoredLabel(pod, placement.clusters());
            if (dryRun
                    || decision.cluster(pod).map(placement.tryReserve()::test).orElse(true)) {
                return Optional.of(decision);
            }
        }
        return Optional.empty();
    }

    private AdmissionAnswer reviewPod(
            String uid, Pod pod, JsonNode object, Result.Known known, boolean isNew, boolean dryRun) {
        Optional<Container> damaged = MemberPod.sidecarWithoutRestartPolicy(pod);
        damaged.ifPresent(sidecar -> sidecar.setRestartPolicy("Always"));
        InjectionDecision decision;
        ArrayNode patch;
        try {
            Optional<InjectionDecision> made = decide(pod, known, isNew, dryRun);
            if (made.isEmpty()) {
                return unavailable(uid, "other pods of the group are choosing its cluster");
            }
            decision = made.get();
            patch = switch (decision) {
                case Inject(InjectionPlan plan) -> PodMutator.patch(object, plan);
                case Readmit(RestoredPod restored) -> PodMutator.patch(object, restored);
                case InjectionDecision.RaiseCpu _ -> PodMutator.raiseCpu(object);
                case AlreadyInjected _, NotOurs _, Refuse _ -> JSON.createArrayNode();
            };
        } catch (KubernetesClientException e) {
            return unavailable(uid, "can't find or record the group's cluster: " + e.getMessage());
        } catch (RuntimeException e) {
            LOG.errorf(
                    e,
                    "can't decide about pod %s in namespace %s",
                    name(object),
                    known.namespace().name());
            return reviewed(
                    denied(uid, 500, "InternalError", "can't inject the sidecar: see the webhook's log"), "Failed");
        }
        List<String> warnings = new ArrayList<>();
        if (damaged.isPresent()) {
            PodMutator.restoreRestartPolicy(patch, object);
            warnings.add("another webhook has dropped restartPolicy from the container " + MemberPod.SIDECAR_NAME
                    + ", and it was restored: upgrade that webhook");
        }
        return switch (decision) {
            case Inject(InjectionPlan plan) -> {
                LOG.debugf(
                        "pod %s in namespace %s joins %s",
                        name(object), known.namespace().name(), plan.cluster());
                yield reviewed(patched(uid, patch, plan.warnings()), "injected");
            }
            case AlreadyInjected _, InjectionDecision.RaiseCpu _ ->
                reviewed(patch.isEmpty() ? allowed(uid) : patched(uid, patch, warnings), "alreadyInjected");
            case Readmit(RestoredPod restored) -> {
                warnings.addAll(restored.warnings());
                yield reviewed(patched(uid, patch, warnings), "alreadyInjected");
            }
            case NotOurs(String reason, boolean labelled) -> {
                AdmissionResponse response = allowed(uid);
                if (labelled) {
                    response.setWarnings(List.of("label " + MemberPod.GROUP_LABEL + " has no effect: " + reason));
                }
                yield reviewed(response, "notOurs");
            }
            case Refuse(AdmissionDenial denial) -> {
                LOG.infof(
                        "pod %s in namespace %s refused: %s",
                        name(object), known.namespace().name(), denial.message());
                yield reviewed(
                        denied(
                                uid,
                                denial.reason().code(),
                                denial.reason().code() == 403 ? "Forbidden" : "Invalid",
                                denial.message()),
                        denial.reason().word());
            }
        };
    }

    /**
     * Returns the pod's name for logs. A pod that a controller creates has only the prefix of its name at this point.
     */
    private static String name(JsonNode pod) {
        JsonNode metadata = pod.path("metadata");
        String name = metadata.path("name").asText();
        return name.isEmpty() ? metadata.path("generateName").asText() + "*" : name;
    }

    private static AdmissionAnswer unreadable(String uid) {
        return reviewed(denied(uid, 422, "Invalid", "request.object must be a pod in a namespace"), "Unreadable");
    }

    private static AdmissionAnswer reviewed(AdmissionResponse response, String outcome) {
        AdmissionReview review = new AdmissionReview();
        review.setResponse(response);
        return new AdmissionAnswer.Reviewed(review, outcome);
    }

    private static AdmissionResponse allowed(String uid) {
        AdmissionResponse response = new AdmissionResponse();
        response.setUid(uid);
        response.setAllowed(true);
        return response;
    }

    private static AdmissionResponse patched(String uid, ArrayNode patch, List<String> warnings) {
        AdmissionResponse response = allowed(uid);
        response.setPatchType("JSONPatch");
        response.setPatch(Base64.getEncoder().encodeToString(patch.toString().getBytes(StandardCharsets.UTF_8)));
        if (!warnings.isEmpty()) {
            response.setWarnings(warnings);
        }
        return response;
    }

    private static AdmissionResponse denied(String uid, int code, String reason, String message) {
        Status status = new StatusBuilder()
                .withStatus("Failure")
                .withCode(code)
                .withReason(reason)
                .withMessage(message)
                .build();
        AdmissionResponse response = new AdmissionResponse();
        response.setUid(uid);
        response.setAllowed(false);
        response.setStatus(status);
        return response;
    }

    /** The result of a request to the webhook. */
    sealed interface AdmissionAnswer {
        /** @param outcome a word for metrics: injected, alreadyInjected, notOurs, or the reason of a refusal */
        record Reviewed(AdmissionReview review, String outcome) implements AdmissionAnswer {}

        /** The body is not an AdmissionReview, so there is no uid for an answer. */
        record NoReview(String problem) implements AdmissionAnswer {}
    }
}
