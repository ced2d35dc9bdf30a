package io.ratiskv.jepsen.history;

import java.util.List;

/** A response in a lease history. */
public sealed interface LeaseResponse {
    /** The lease is there. */
    record Granted(long id) implements LeaseResponse {}

    /**
     * The remaining TTL, counted from when the store processed the request.
     *
     * @param millis 0 if the lease does not exist
     */
    record Remaining(long millis) implements LeaseResponse {}

    /** A command that took place at this revision. */
    record At(long revision) implements LeaseResponse {}

    /** A key is gone since this revision. */
    record Gone(String key, long revision) implements LeaseResponse {}

    /** The keys that there are. */
    record Keys(long revision, List<String> keys) implements LeaseResponse {
        public Keys {
            keys = List.copyOf(keys);
        }
    }
}
