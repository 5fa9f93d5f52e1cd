package io.groupmembership.operator.kubernetes;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.KubernetesResourceList;
import io.fabric8.kubernetes.client.dsl.FilterWatchListDeletable;
import io.fabric8.kubernetes.client.dsl.MixedOperation;
import io.fabric8.kubernetes.client.dsl.Resource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * The namespaces that this operator manages. It has no rights in any others.
 *
 * @param names empty for all namespaces
 * @param withClusters those of them that may have clusters, while the others have only members; empty for all of them
 */
public record WatchedNamespaces(Set<String> names, Set<String> withClusters) {
    public static final WatchedNamespaces ALL = new WatchedNamespaces(Set.of());

    private static final Pattern NAME = Pattern.compile("[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?");

    /** @throws IllegalArgumentException if Kubernetes would refuse a name */
    public WatchedNamespaces {
        names = Set.copyOf(names);
        withClusters = Set.copyOf(withClusters);
        check("gm.watch-namespaces", names);
        check("gm.cluster-namespaces", withClusters);
        if (!names.isEmpty() && !names.containsAll(withClusters)) {
            throw new IllegalArgumentException("gm.cluster-namespaces: each must be in gm.watch-namespaces too");
        }
    }

    public WatchedNamespaces(Set<String> names) {
        this(names, Set.of());
    }

    private static void check(String setting, Set<String> names) {
        for (String name : names) {
            if (!NAME.matcher(name).matches()) {
                throw new IllegalArgumentException(setting + ": '" + name + "' is not a valid namespace");
            }
        }
    }

    /** The namespaces in which the operator runs clusters. */
    public WatchedNamespaces ofClusters() {
        return withClusters.isEmpty() ? this : new WatchedNamespaces(withClusters);
    }

    public boolean contains(String namespace) {
        return names.isEmpty() || names.contains(namespace);
    }

    /**
     * Whether an object belongs to a cluster that this operator runs, or ran.
     *
     * @param name the object's name: the prefix, the cluster's namespace, the last character of the prefix as a
     *     separator, and the cluster's name
     */
    public boolean containsClusterOf(String name, String prefix) {
        int end = name.indexOf(prefix.charAt(prefix.length() - 1), prefix.length());
        return name.startsWith(prefix) && end > 0 && ofClusters().contains(name.substring(prefix.length(), end));
    }

    /**
     * Selects the objects of one kind.
     *
     * @return one selection for each namespace, by its name; or a single one for all, with an empty name
     */
    public <T, L, R extends Resource<T>> Map<String, FilterWatchListDeletable<T, L, R>> select(
            MixedOperation<T, L, R> objects, UnaryOperator<FilterWatchListDeletable<T, L, R>> selection) {
        if (names.isEmpty()) {
            return Map.of("", selection.apply(objects.inAnyNamespace()));
        }
        Map<String, FilterWatchListDeletable<T, L, R>> selections = new TreeMap<>();
        names.forEach(name -> selections.put(name, selection.apply(objects.inNamespace(name))));
        return selections;
    }

    /** Asks the API server for the objects of one kind. */
    public <T extends HasMetadata, L extends KubernetesResourceList<T>, R extends Resource<T>> List<T> list(
            MixedOperation<T, L, R> objects, UnaryOperator<FilterWatchListDeletable<T, L, R>> selection) {
        return select(objects, selection).values().stream()
                .flatMap(selected -> selected.list().getItems().stream())
                .toList();
    }
}
