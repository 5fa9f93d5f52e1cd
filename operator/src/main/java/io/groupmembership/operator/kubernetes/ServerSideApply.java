package io.groupmembership.operator.kubernetes;

import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.groupmembership.crds.ApiGroup;

/** Options for server-side apply by this operator. */
public final class ServerSideApply {
    /** Takes over fields that others own. */
    public static final PatchContext FORCED = new PatchContext.Builder()
            .withPatchType(PatchType.SERVER_SIDE_APPLY)
            .withFieldManager(ApiGroup.OPERATOR)
            .withForce(true)
            .build();

    private ServerSideApply() {}
}
