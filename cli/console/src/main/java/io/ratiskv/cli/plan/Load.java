package io.ratiskv.cli.plan;

import io.ratiskv.protocol.memory.MemoryPlan;

/**
 * The load that clients generate.
 *
 * @param writesPerSecond single puts
 * @param readsPerSecond linearizable gets of one key
 * @param watchers watchers that receive every write
 * @param clientRoundTripMillis round-trip time from a client to the leader
 * @param data the stored data
 */
public record Load(
        double writesPerSecond, double readsPerSecond, int watchers, double clientRoundTripMillis, Data data) {
    private static final double KIB = 1024;

    /**
     * The size of the data set.
     *
     * @param keys the number of keys, which are accessed uniformly
     */
    public record Data(long keys, int keyBytes, int valueBytes) {
        /** About what a key takes in the cache besides its own bytes. */
        private static final long OVERHEAD_BYTES = 64;

        long cachedBytes() {
            return keys * (bytes() + OVERHEAD_BYTES);
        }

        /** Returns the fraction of keys that a member with the usual memory must read from tables. */
        double missing() {
            return Math.max(0, 1 - (double) MemoryPlan.USUAL.keyCacheBytes() / cachedBytes());
        }

        int bytes() {
            return keyBytes + valueBytes;
        }

        double kibibytes() {
            return bytes() / KIB;
        }
    }

    /** Returns this load with all rates multiplied and the same data. */
    Load times(double factor) {
        return new Load(writesPerSecond * factor, readsPerSecond * factor, watchers, clientRoundTripMillis, data);
    }

    /** Returns the same data and clients without any requests. */
    Load idle() {
        return new Load(0, 0, 0, clientRoundTripMillis, data);
    }
}
