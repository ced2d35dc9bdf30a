package io.ratiskv.jepsen.workload;

import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvClientBuilder;
import io.ratiskv.jepsen.wire.Identity;
import java.time.Duration;
import java.util.List;

/** Creates clients with timeouts that suit a cluster whose members fail and restart. */
public final class Clients {
    private Clients() {}

    /**
     * Returns a builder whose deadline outlasts an election and whose attempts time out quickly when a response is
     * lost.
     *
     * @param endpoints comma-separated {@code host:port} pairs
     */
    public static KvClientBuilder builder(String endpoints, String name) {
        return Identity.of(KvClient.builder())
                .endpoints(List.of(endpoints.split(",")))
                .name(name)
                .deadline(Duration.ofSeconds(20))
                .attemptTimeout(Duration.ofMillis(250));
    }

    /** Opens a client with the settings of {@link #builder}. */
    public static KvClient open(String endpoints, String name) {
        return builder(endpoints, name).build();
    }
}
