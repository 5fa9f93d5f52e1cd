package io.groupmembership.client.spring;

import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Schedulers;

/** Uses the watches of a {@link GroupDiscoveryClient}, and never blocks the subscriber's thread. */
public final class ReactiveGroupDiscoveryClient implements ReactiveDiscoveryClient {
    private final GroupDiscoveryClient blocking;

    public ReactiveGroupDiscoveryClient(GroupDiscoveryClient blocking) {
        this.blocking = blocking;
    }

    @Override
    public String description() {
        return blocking.description();
    }

    @Override
    public Flux<ServiceInstance> getInstances(String group) {
        Flux<ServiceInstance> instances = Flux.defer(() -> Flux.fromIterable(blocking.getInstances(group)));
        return Flux.defer(() -> blocking.knows(group) ? instances : instances.subscribeOn(Schedulers.boundedElastic()));
    }

    @Override
    public Flux<String> getServices() {
        return Flux.defer(() -> Flux.fromIterable(blocking.getServices())).subscribeOn(Schedulers.boundedElastic());
    }
}
