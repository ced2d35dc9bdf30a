package io.ratiskv.client.internal.connection.retry;

import io.ratiskv.client.ErrorDetail;
import io.ratiskv.client.UnavailableException.Tried;
import io.ratiskv.client.internal.connection.transport.Endpoint;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Records the members that a call tried, in order, each with one failure.
 *
 * <p>Thread: network.
 */
final class TriedMembers {
    private final Map<String, Tried> failures = new LinkedHashMap<>();

    /** Records a failure, replacing the member's previous one. */
    void failed(Endpoint endpoint, String failure, ErrorDetail detail) {
        failures.put(endpoint.toString(), new Tried(endpoint.toString(), failure, detail));
    }

    /** Like {@link #failed}, unless the member already has a failure. */
    void failedIfUnknown(Tried tried) {
        failures.putIfAbsent(tried.endpoint(), tried);
    }

    /** Adds to the member's failure, if it has one. */
    void explain(Endpoint endpoint, String detail) {
        failures.computeIfPresent(
                endpoint.toString(),
                (name, known) -> new Tried(name, known.failure() + ", and " + detail, known.detail()));
    }

    TriedMembers copy() {
        TriedMembers copy = new TriedMembers();
        copy.failures.putAll(failures);
        return copy;
    }

    List<Tried> all() {
        return List.copyOf(failures.values());
    }
}
