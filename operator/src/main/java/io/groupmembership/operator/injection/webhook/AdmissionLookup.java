package io.groupmembership.operator.injection.webhook;

import io.fabric8.kubernetes.api.model.LimitRange;
import io.groupmembership.crds.GroupMembershipCluster;
import io.groupmembership.crds.GroupSpec;
import io.groupmembership.operator.injection.placement.ClusterBinding;
import io.groupmembership.operator.injection.placement.GroupPlacement;
import io.groupmembership.operator.injection.placement.PlacementLeases;
import io.groupmembership.operator.injection.placement.PodNamespace;
import io.groupmembership.operator.kubernetes.ClusterKey;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Looks up what the webhook needs to decide about a pod: its namespace, its group, and the clusters. */
public interface AdmissionLookup {
    /** What is known at the moment. */
    sealed interface Result {
        /**
         * @param clusters the clusters of all namespaces
         * @param groups finds a group in the namespace
         * @param addresses reads the address of a cluster's Service
         * @param limitRanges those of the namespace
         */
        record Known(
                PodNamespace namespace,
                List<GroupMembershipCluster> clusters,
                Function<String, KnownGroup> groups,
                Function<ClusterKey, Optional<String>> addresses,
                List<LimitRange> limitRanges)
                implements Result {
            public Known {
                clusters = List.copyOf(clusters);
            }
        }

        /** @param reason why nothing is known yet, as a sentence */
        record Unknown(String reason) implements Result {}
    }

    record KnownGroup(GroupSpec spec, ClusterBinding binding) {
        static final KnownGroup WITHOUT_OBJECT = new KnownGroup(GroupSpec.EMPTY, ClusterBinding.NONE);
    }

    Result read(String namespace);

    /** Reads which clusters the group's pods use: see {@link PlacementLeases#read}. */
    GroupPlacement placement(String namespace, String group);

    /** Why {@link #read} can't answer yet; empty once it can. */
    Optional<String> notReady();

    /** Returns a lookup that never becomes ready, for a process that is not a webhook. */
    static AdmissionLookup closed(String reason) {
        return new AdmissionLookup() {
            @Override
            public Result read(String namespace) {
                return new Result.Unknown(reason);
            }

            @Override
            public GroupPlacement placement(String namespace, String group) {
                throw new IllegalStateException(reason);
            }

            @Override
            public Optional<String> notReady() {
                return Optional.of(reason);
            }
        };
    }
}
