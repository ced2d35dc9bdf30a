package io.ratiskv.jepsen.peers;

import io.ratiskv.jepsen.peers.store.Store;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * What is measured, and for how long.
 *
 * @param warmUp of each fresh cluster, under the load that follows, {@link #WARM_UP_PASSES} times each row in turn
 * @param settle of each workload, before its window
 * @param measured length of each window
 * @param keys there before the workloads begin
 * @param loadKeys written by {@code load}
 * @param trials of {@code failover}
 * @param directory of logs and data
 */
record PeersPlan(
        List<Store> stores,
        List<Row> rows,
        int rounds,
        Duration warmUp,
        Duration settle,
        Duration measured,
        int keys,
        int keySize,
        int valueSize,
        int loadKeys,
        int trials,
        Path directory) {
    static final int WARM_UP_PASSES = 3;

    /** Fills the caches of a store that has nothing to compile. */
    private static final Duration WARM_UP_COMPILED_MAX = Duration.ofSeconds(15);

    PeersPlan {
        stores = List.copyOf(stores);
        rows = List.copyOf(rows);
        atLeastOne("--rounds", rounds);
        atLeastOne("--trials", trials);
        if (measured.isZero()) {
            throw new IllegalArgumentException("--seconds must be more than 0");
        }
    }

    private static void atLeastOne(String option, int value) {
        if (value < 1) {
            throw new IllegalArgumentException(option + " must be at least 1, is " + value);
        }
    }

    /** The stores in the order of a round; each round begins with another one, so that none is always the first. */
    List<Store> order(int round) {
        int first = (round - 1) % stores.size();
        List<Store> order = new java.util.ArrayList<>(stores.subList(first, stores.size()));
        order.addAll(stores.subList(0, first));
        return order;
    }

    Duration warmUpOf(Store store) {
        return store.compilesWhileRunning() || warmUp.compareTo(WARM_UP_COMPILED_MAX) < 0
                ? warmUp
                : WARM_UP_COMPILED_MAX;
    }

    /** How it is measured, a line each. */
    List<String> method() {
        return List.of(
                rounds + (rounds == 1 ? " round" : " rounds")
                        + ", stores in turn, each round beginning with another one; per round and store a fresh"
                        + " cluster of 3 members on loopback, data on disk, fsync on",
                keys + " keys of " + keySize + " bytes, values of " + valueSize + " bytes, chosen uniformly; "
                        + seconds(warmUp) + " s of load (etcd: at most " + seconds(WARM_UP_COMPILED_MAX) + " s), "
                        + WARM_UP_PASSES
                        + " times each workload in turn as it is measured (watchers once), all equally long; then per"
                        + " workload "
                        + seconds(settle) + " s unmeasured and "
                        + seconds(measured)
                        + " s measured; @N: closed loop with N outstanding; CPU: user and system of all members",
                "values are medians over the rounds [least–greatest]; ratios are of figures of one round");
    }

    private static String seconds(Duration duration) {
        double seconds = duration.toMillis() / 1e3;
        return seconds == Math.rint(seconds) ? Long.toString(Math.round(seconds)) : Double.toString(seconds);
    }
}
