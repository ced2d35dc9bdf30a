package io.ratiskv.cli.bench.load;

import static io.ratiskv.cli.bench.load.Data.within;

import java.time.Duration;
import java.util.List;

/**
 * The settings of a benchmark run.
 *
 * @param data must be the data that the target was opened with
 * @param serverPids process IDs of the store on this machine, whose resource usage is reported; may be empty
 * @param seed random seed; with equal seeds, each lane requests the same keys
 */
public record Settings(Data data, Window window, Mix mix, List<Long> serverPids, long seed) {
    public Settings {
        serverPids = List.copyOf(serverPids);
    }

    /** The distribution of the requested keys. */
    public enum Distribution {
        UNIFORM,
        /** The k-th most popular key is requested in proportion to 1/k^0.99. Popular keys are not adjacent. */
        ZIPF,
        /** All keys in order. */
        SEQUENTIAL
    }

    /**
     * The durations of a run's phases.
     *
     * @param warmup runs first and is not measured
     * @param drain how long to wait for the operations in flight at the end
     */
    public record Window(Duration warmup, Duration measured, Duration drain) {
        public static final Duration DRAIN = Duration.ofSeconds(10);

        private static final long MILLIS_MAX = Duration.ofHours(24).toMillis();

        public Window {
            within("--warmup in ms", warmup.toMillis(), 0, MILLIS_MAX);
            within("--seconds in ms", measured.toMillis(), 1, MILLIS_MAX);
            within("drain in ms", drain.toMillis(), 1, MILLIS_MAX);
        }

        public Window(Duration warmup, Duration measured) {
            this(warmup, measured, DRAIN);
        }
    }

    /**
     * The parameters of the operations.
     *
     * @param readPercent percentage of reads in {@link Kind#MIXED}
     * @param outstandingMax limit on the operations in flight in an open loop; further operations wait, and the wait
     *     counts toward their latency
     */
    public record Mix(
            Distribution distribution, int readPercent, int txnKeys, int rangeKeys, int watchers, int outstandingMax) {
        public static final Mix DEFAULT = new Mix(Distribution.UNIFORM, 90, 8, 100, 100, 10_000);

        public Mix {
            within("--reads", readPercent, 0, 100);
            within("--txn-keys", txnKeys, 1, 128);
            within("--range-keys", rangeKeys, 1, 10_000);
            within("--watchers", watchers, 1, 100_000);
            within("--outstanding-max", outstandingMax, 1, Workload.OFFER_MAX);
        }
    }
}
