package io.groupmembership.e2e.kubernetes;

/** The manifests that users would write. APPLICATION_IMAGE stands for an image with a shell. */
final class Manifests {
    /** What an application needs in a namespace with the Pod Security level restricted. */
    static final String RESTRICTED = "{runAsNonRoot: true, runAsUser: 1000, allowPrivilegeEscalation: false,"
            + " capabilities: {drop: [ALL]}, seccompProfile: {type: RuntimeDefault}}";

    private Manifests() {}

    /** A cluster with the default security, which is TLS and RBAC, unless the further lines of its spec set another. */
    static String cluster(String name, int replicas, String... more) {
        return """
                apiVersion: groupmembership.io/v1alpha1
                kind: GroupMembershipCluster
                metadata: {name: %s}
                spec:
                  replicas: %d
                  %s
                """.formatted(name, replicas, String.join("\n  ", more));
    }

    /** Pods of an application that is in a group. */
    static String deployment(String name, String group, int replicas, String... morePodSpec) {
        return """
                apiVersion: apps/v1
                kind: Deployment
                metadata: {name: %1$s}
                spec:
                  replicas: %3$d
                  selector: {matchLabels: {app: %1$s}}
                  template:
                    metadata: {labels: {app: %1$s, groupmembership.io/group: %2$s}}
                    spec:
                      %4$s
                      terminationGracePeriodSeconds: 10
                      containers:
                        - name: app
                          image: APPLICATION_IMAGE
                          imagePullPolicy: IfNotPresent
                          command: [sh, -c, "trap 'exit 0' TERM; sleep infinity & wait"]
                          ports: [{containerPort: 8080}]
                """.formatted(name, group, replicas, String.join("\n      ", morePodSpec));
    }

    /**
     * A group whose members are the endpoints of the Service {@code GROUP-members}, its leader that of
     * {@code GROUP-leader}.
     */
    static String groupWithService(String group, String cluster) {
        return """
                apiVersion: groupmembership.io/v1alpha1
                kind: Group
                metadata: {name: %1$s}
                spec: {clusterRef: {name: %2$s}, service: %1$s-members, leaderService: %1$s-leader}
                ---
                apiVersion: v1
                kind: Service
                metadata: {name: %1$s-members}
                spec: {ports: [{port: 80, targetPort: 8080}]}
                ---
                apiVersion: v1
                kind: Service
                metadata: {name: %1$s-leader}
                spec: {ports: [{port: 80, targetPort: 8080}]}
                """.formatted(group, cluster);
    }

    /** A group that removes a member after this many missed heartbeats. */
    static String groupWithMisses(String group, String cluster, int misses) {
        return """
                apiVersion: groupmembership.io/v1alpha1
                kind: Group
                metadata: {name: %s}
                spec: {clusterRef: {name: %s}, heartbeat: {misses: %d}}
                """.formatted(group, cluster, misses);
    }

    /** A Service as Kubernetes keeps it, for the pods with a label. */
    static String service(String name, String label, String value) {
        return """
                apiVersion: v1
                kind: Service
                metadata: {name: %s}
                spec: {selector: {%s: %s}, ports: [{port: 80, targetPort: 8080}]}
                """.formatted(name, label, value);
    }

    static String statefulSet(String name, String group, int replicas) {
        return deployment(name, group, replicas)
                .replace("kind: Deployment", "kind: StatefulSet")
                .replace("spec:\n  replicas", "spec:\n  serviceName: " + name + "\n  replicas");
    }

    /** A pod that is in no group. */
    static String plainPod(String name) {
        return """
                apiVersion: v1
                kind: Pod
                metadata: {name: %s, labels: {app: plain}}
                spec:
                  terminationGracePeriodSeconds: 0
                  containers:
                    - name: app
                      image: APPLICATION_IMAGE
                      imagePullPolicy: IfNotPresent
                      command: [sleep, "3600"]
                      securityContext: %s
                """.formatted(name, RESTRICTED);
    }

    static String job(String name, String group) {
        return """
                apiVersion: batch/v1
                kind: Job
                metadata: {name: %1$s}
                spec:
                  backoffLimit: 0
                  template:
                    metadata: {labels: {app: %1$s, groupmembership.io/group: %2$s}}
                    spec:
                      restartPolicy: Never
                      containers:
                        - name: app
                          image: APPLICATION_IMAGE
                          imagePullPolicy: IfNotPresent
                          command: [sh, -c, "sleep 5"]
                """.formatted(name, group);
    }

    /** Pods that answer on port 8080, and are ready until the file /dev/shm/unready exists. */
    static String servers(String name, String group, int replicas) {
        return deployment(name, group, replicas)
                .replace("sleep infinity &", "httpd -f -p 8080 &")
                .replace(
                        "ports: [{containerPort: 8080}]",
                        "ports: [{containerPort: 8080}]\n          securityContext: " + RESTRICTED
                                + "\n          readinessProbe: {periodSeconds: 2, timeoutSeconds: 20, failureThreshold: 1,"
                                + " exec: {command: [test, '!', -e, /dev/shm/unready]}}");
    }

    /** A pod without a label that answers on port 8080. */
    static String plainServer(String name) {
        return plainPod(name)
                .replace(
                        "command: [sleep, \"3600\"]",
                        "command: [sh, -c, 'httpd -f -p 8080; exit 1']\n      ports: [{containerPort: 8080}]");
    }

    /** As {@link #groupWithService}, but it names no cluster. */
    static String groupWithService(String group) {
        return groupWithService(group, "none").replace("clusterRef: {name: none}, ", "");
    }
}
