package io.groupmembership.client.spring;

import io.groupmembership.client.GroupList;
import io.groupmembership.client.GroupWatch;
import io.groupmembership.protocol.HostPort;
import io.groupmembership.protocol.api.Member;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;

/** Finds the members of groups that are ready and not drained. Watches each group from the first request for it. */
public final class GroupDiscoveryClient implements DiscoveryClient, AutoCloseable {
    private static final Log LOG = LogFactory.getLog(GroupDiscoveryClient.class);
    private static final Duration FIRST_VIEW = Duration.ofSeconds(2);
    private static final int MAX_GROUPS = 1_000;

    private final List<URI> servers;
    private final String namespace;
    private final boolean secure;
    private final Map<String, GroupWatch> watches = new ConcurrentHashMap<>();

    /** @param secure whether the members use TLS */
    public GroupDiscoveryClient(List<URI> servers, String namespace, boolean secure) {
        this.servers = List.copyOf(servers);
        this.namespace = namespace;
        this.secure = secure;
    }

    @Override
    public String description() {
        return "members of groups in namespace " + namespace;
    }

    @Override
    public List<ServiceInstance> getInstances(String group) {
        if (watches.size() >= MAX_GROUPS && !watches.containsKey(group)) {
            throw new IllegalStateException("at most " + MAX_GROUPS + " groups can be watched");
        }
        GroupWatch watch = watches.computeIfAbsent(group, name -> GroupWatch.ofNodes(servers, namespace, name));
        try {
            return watch.awaitView(FIRST_VIEW).members().stream()
                    .filter(Member::serves)
                    .map(member -> instance(group, member))
                    .toList();
        } catch (TimeoutException e) {
            LOG.warn("can't get the members of " + group + ": no node answers, or the group does not exist");
            return List.of();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return List.of();
        }
    }

    private ServiceInstance instance(String group, Member member) {
        HostPort address = HostPort.parse(member.address());
        return new DefaultServiceInstance(
                member.memberId(), group, address.host(), address.port(), secure, member.metadata());
    }

    @Override
    public List<String> getServices() {
        try {
            return GroupList.ofNodes(servers, namespace);
        } catch (IOException e) {
            LOG.warn("can't list the groups: " + e);
            return List.of();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return List.of();
        }
    }

    @Override
    public void close() {
        watches.values().forEach(GroupWatch::close);
    }
}
