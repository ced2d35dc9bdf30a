package io.ratiskv.cli.command.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ratiskv.cli.bench.load.Data;
import io.ratiskv.cli.bench.load.Settings;
import io.ratiskv.cli.command.common.SizeConverter;
import io.ratiskv.cli.session.UsageException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Options that define the data, operation mix and duration of a benchmark, grouped like {@link Settings}. */
final class BenchOptions {
    @Mixin
    private OfData data = new OfData();

    @Mixin
    private OfWindow window = new OfWindow();

    @Mixin
    private OfMix mix = new OfMix();

    @Option(names = "--seed", paramLabel = "N", description = "Random seed for keys and values. Default: 1.")
    private long seed = 1;

    /**
     * Converts the options to settings.
     *
     * @param serverPids process IDs of the members on this machine
     */
    Settings settings(List<Long> serverPids) {
        try {
            return new Settings(data.data(seed), window.window(), mix.mix(), serverPids, seed);
        } catch (IllegalArgumentException wrong) {
            throw new UsageException(String.valueOf(wrong.getMessage()));
        }
    }

    /** Options for the data set. */
    static final class OfData {
        private static final int KEY_DIGITS = 6;

        @Option(names = "--keys", paramLabel = "N", description = "Number of keys. Default: 100000.")
        private int keys = 100_000;

        @Option(
                names = "--key-size",
                paramLabel = "SIZE",
                converter = SizeConverter.ToInt.class,
                description = "Length of a key, prefix included. Default: 6 bytes more than the prefix.")
        private @Nullable Integer keySize;

        @Option(
                names = "--value-size",
                paramLabel = "SIZE",
                converter = SizeConverter.ToInt.class,
                description = "Length of a value. Default: ${DEFAULT-VALUE}.")
        private int valueSize = 256;

        @Option(
                names = "--prefix",
                paramLabel = "TEXT",
                description =
                        "Prefix of all keys. Existing keys under it can be overwritten. Default: '${DEFAULT-VALUE}'.")
        private String prefix = "_kvctl/b/";

        Data data(long seed) {
            int size = keySize != null ? keySize : prefix.getBytes(UTF_8).length + KEY_DIGITS;
            return new Data(prefix, keys, size, valueSize, seed);
        }
    }

    /** Options for the duration. */
    static final class OfWindow {
        private static final double SECONDS_MAX = 86_400;

        @Option(
                names = "--seconds",
                paramLabel = "N",
                description = "Duration of the measurement in seconds. Default: 10.")
        private double seconds = 10;

        @Option(
                names = "--warmup",
                paramLabel = "N",
                description = "Duration of the warm-up in seconds, which is not measured. Default: 5.")
        private double warmup = 5;

        Settings.Window window() {
            return new Settings.Window(time("--warmup", warmup), time("--seconds", seconds));
        }

        private static Duration time(String option, double seconds) {
            if (!(seconds >= 0 && seconds <= SECONDS_MAX)) {
                throw new UsageException(option + " must be 0 to 86400 seconds, is " + seconds);
            }
            return Duration.ofMillis(Math.round(seconds * 1000));
        }
    }

    /** Options for the operation mix. */
    static final class OfMix {
        @Option(
                names = "--distribution",
                paramLabel = "NAME",
                description = "Key distribution: uniform, zipf or sequential. Default: uniform.")
        private Settings.Distribution distribution = Settings.Distribution.UNIFORM;

        @Option(
                names = "--reads",
                paramLabel = "PERCENT",
                description = "Percentage of reads in the 'mixed' workload. Default: ${DEFAULT-VALUE}.")
        private int reads = Settings.Mix.DEFAULT.readPercent();

        @Option(
                names = "--txn-keys",
                paramLabel = "N",
                description = "Keys written per operation in the 'txn' workload. Default: ${DEFAULT-VALUE}.")
        private int txnKeys = Settings.Mix.DEFAULT.txnKeys();

        @Option(
                names = "--range-keys",
                paramLabel = "N",
                description = "Keys read per operation in the 'range' workload. Default: ${DEFAULT-VALUE}.")
        private int rangeKeys = Settings.Mix.DEFAULT.rangeKeys();

        @Option(
                names = "--watchers",
                paramLabel = "N",
                description = "Number of watchers in the 'watch' workload. Default: ${DEFAULT-VALUE}.")
        private int watchers = Settings.Mix.DEFAULT.watchers();

        @Option(
                names = "--outstanding-max",
                paramLabel = "N",
                description = "Maximum number of operations in flight in an open loop. Further operations wait, and the"
                        + " wait counts toward their latency. Default: ${DEFAULT-VALUE}.")
        private int outstandingMax = Settings.Mix.DEFAULT.outstandingMax();

        Settings.Mix mix() {
            return new Settings.Mix(distribution, reads, txnKeys, rangeKeys, watchers, outstandingMax);
        }
    }
}
