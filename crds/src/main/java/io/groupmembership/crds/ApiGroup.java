package io.groupmembership.crds;

/** The API group of the custom resources, and the labels and annotations that are used on them. */
public final class ApiGroup {
    public static final String NAME = "groupmembership.io";
    public static final String VERSION = "v1alpha1";
    public static final String API_VERSION = NAME + "/" + VERSION;

    /** The category of both resources: {@code kubectl get groupmembership} lists them together. */
    public static final String CATEGORY = "groupmembership";

    /** The field manager of all our writes, and the value of {@link #MANAGED_BY_LABEL} on all our objects. */
    public static final String OPERATOR = "operator." + NAME;

    public static final String MANAGED_BY_LABEL = "app.kubernetes.io/managed-by";

    /** On a {@link Group}: "true" if the operator created it at the first join, so that it expires when empty. */
    public static final String AUTO_CREATED_ANNOTATION = NAME + "/auto-created";

    /** On a {@link GroupMembershipCluster}: the pod that the user wants to recover from. */
    public static final String RECOVER_FROM_ANNOTATION = NAME + "/recover-from";

    /** On a {@link GroupMembershipCluster}: "true" to pause the operator, which then leaves its objects as they are. */
    public static final String PAUSED_ANNOTATION = NAME + "/paused";

    /** On a {@code Group}: the member that is to lead. The operator asks the nodes once, and removes the annotation. */
    public static final String MOVE_LEAD_ANNOTATION = NAME + "/move-lead";

    private ApiGroup() {}
}
