package io.groupmembership.e2e.kubernetes;

/** A healthy Job that ends once it is a member. Kubernetes fails it for a single restart of its sidecar. */
final class MemberJob {
    private MemberJob() {}

    /** Runs it, and returns the types of its conditions at its end. */
    static String run(Namespace namespace, String job) {
        namespace.apply(
                Manifests.job(job, "reports")
                        .replace("backoffLimit: 0", "backoffLimit: 1")
                        .replace("restartPolicy: Never", "restartPolicy: OnFailure")
                        .replace(
                                "sleep 5",
                                "until wget -qO- 127.0.0.1:7117/v1/self?wait=member | grep -q 'state.:.member'; do sleep 1; done"));
        namespace.await(job + " has ended", () -> conditions(namespace, job).matches(".*(Complete|Failed).*"));
        return conditions(namespace, job);
    }

    private static String conditions(Namespace namespace, String job) {
        return namespace.kubectl("get", "job", job, "-o", "jsonpath={.status.conditions[?(@.status==\"True\")].type}");
    }
}
