package io.ratiskv.spring.internal.discovery;

import java.util.List;
import java.util.function.Supplier;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Answers from the same copy as the blocking client, without blocking. */
final class ReactiveDirectory implements ReactiveDiscoveryClient {
    private final ServiceDirectory directory;

    ReactiveDirectory(ServiceDirectory directory) {
        this.directory = directory;
    }

    @Override
    public String description() {
        return directory.description();
    }

    @Override
    public int getOrder() {
        return directory.getOrder();
    }

    @Override
    public Flux<ServiceInstance> getInstances(String serviceId) {
        return whenSettled(() -> directory.getInstances(serviceId));
    }

    @Override
    public Flux<String> getServices() {
        return whenSettled(directory::getServices);
    }

    private <T> Flux<T> whenSettled(Supplier<List<T>> lookup) {
        return Mono.fromFuture(directory::settled).flatMapIterable(hasState -> lookup.get());
    }
}
