package io.ratiskv.jepsen.peers.harness;

import io.ratiskv.jepsen.cluster.ClusterSpec;
import io.ratiskv.jepsen.cluster.LocalCluster;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/**
 * The base class of the benchmarks that measure ratis-kv alone. Holds the options that size and time their clusters.
 */
public abstract class ClusterBenchmark extends Benchmark {
    @Option(
            names = "--quick",
            description = "Run a very small version to check that the benchmark works. Its results are meaningless.")
    private boolean quick;

    @Option(
            names = "--warm-up",
            paramLabel = "SECONDS",
            showDefaultValue = CommandLine.Help.Visibility.NEVER,
            description = "Duration of the load on each new cluster before the first measurement. Default: 60")
    private @Nullable Double warmUp;

    @Option(
            names = "--settle",
            paramLabel = "SECONDS",
            showDefaultValue = CommandLine.Help.Visibility.NEVER,
            description = "Duration of the unmeasured load before each measurement. Default: 1")
    private @Nullable Double settle;

    @Option(
            names = "--seconds",
            paramLabel = "SECONDS",
            showDefaultValue = CommandLine.Help.Visibility.NEVER,
            description = "Duration of each measurement. Default: 30")
    private @Nullable Double seconds;

    @Option(names = "--heap", paramLabel = "SIZE", description = "Maximum heap of each member.")
    private String heap = "1g";

    @Override
    protected void validate() {
        requireAtLeast("--warm-up", timing().warmUp().toMillis() / 1e3, 0);
        requireAtLeast("--settle", timing().settle().toMillis() / 1e3, 0);
        requireAtLeast("--seconds", timing().measured().toMillis() / 1e3, 0.001);
    }

    protected final Timing timing() {
        return new Timing(
                duration(warmUp != null ? warmUp : fullOrQuick(60.0, 0.3)),
                duration(settle != null ? settle : fullOrQuick(1.0, 0.2)),
                duration(seconds != null ? seconds : fullOrQuick(30.0, 1.0)));
    }

    /** Returns the first value normally, and the second with {@code --quick}. */
    protected final <T> T fullOrQuick(T full, T small) {
        return quick ? small : full;
    }

    protected final String heap() {
        return fullOrQuick(heap, "448m");
    }

    /** Returns three members with 100,000 values of 256 bytes, or with fewer values for {@code --quick}. */
    protected final ClusterSize defaultSize() {
        return new ClusterSize(3, fullOrQuick(100_000, 2_000), 256);
    }

    /**
     * Starts an empty cluster and waits until every member serves.
     *
     * @param name the name of the directory for its logs and data
     * @param customizer applies further settings
     */
    protected final BenchCluster start(String name, ClusterSize size, UnaryOperator<ClusterSpec> customizer) {
        ClusterSpec spec = ClusterSpec.named(name).root(directory()).members(size.members());
        if (!quick) {
            spec.productionJvm(heap);
        }
        return new BenchCluster(LocalCluster.start(customizer.apply(spec)), size, timing());
    }
}
