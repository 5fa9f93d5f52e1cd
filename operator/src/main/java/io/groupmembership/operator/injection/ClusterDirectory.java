package io.groupmembership.operator.injection;

import io.groupmembership.crds.GroupMembershipCluster;
import io.groupmembership.crds.GroupSpec;
import io.groupmembership.operator.kubernetes.ClusterKey;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Provides what a decision needs to know about the Kubernetes cluster. */
public interface ClusterDirectory {
    /** What is known at the moment. */
    sealed interface Reading {
        /**
         * @param clusters of all namespaces
         * @param groups finds a group in the namespace
         * @param addresses reads the address of a cluster's Service
         */
        record Known(
                PodNamespace namespace,
                List<GroupMembershipCluster> clusters,
                Function<String, KnownGroup> groups,
                Function<ClusterKey, Optional<String>> addresses)
                implements Reading {
            public Known {
                clusters = List.copyOf(clusters);
            }
        }

        /** @param reason why nothing is known yet, as a sentence */
        record Unknown(String reason) implements Reading {}
    }

    record KnownGroup(GroupSpec spec, GroupTies ties) {
        static final KnownGroup WITHOUT_OBJECT = new KnownGroup(GroupSpec.EMPTY, GroupTies.NONE);
    }

    Reading read(String namespace);

    /** As {@link GroupClaims#read}. */
    GroupClaim claim(String namespace, String group);

    /** Why {@link #read} can't answer yet; empty once it can. */
    Optional<String> notReady();

    /** For a process that is not a webhook. */
    static ClusterDirectory closed(String reason) {
        return new ClusterDirectory() {
            @Override
            public Reading read(String namespace) {
                return new Reading.Unknown(reason);
            }

            @Override
            public GroupClaim claim(String namespace, String group) {
                throw new IllegalStateException(reason);
            }

            @Override
            public Optional<String> notReady() {
                return Optional.of(reason);
            }
        };
    }
}
