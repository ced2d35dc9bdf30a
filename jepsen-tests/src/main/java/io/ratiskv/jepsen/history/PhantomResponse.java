package io.ratiskv.jepsen.history;

import java.util.List;

/**
 * A response of the phantom workload.
 *
 * @param found the keys in the range before the call's own insert
 * @param placed whether the call inserted its key
 */
public record PhantomResponse(List<String> found, boolean placed) {
    public PhantomResponse {
        found = List.copyOf(found);
    }
}
