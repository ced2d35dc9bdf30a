package io.ratiskv.jepsen.peers;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the smallest version of the benchmarks on real members, to check that they work. */
@Tag("soak")
class QuickRunIT {
    @TempDir
    Path temporary;

    @ParameterizedTest
    @CsvSource({
        "--stores=ours --workloads=put@4 --rounds=1 --keys=1000 --warm-up=0 --settle=0 --seconds=1, p99 ms",
        "'--stores=ours --workloads=put@4,slow:put@4 --rounds=1 --keys=1000 --warm-up=0 --settle=2 --seconds=1', to fast reads",
        "--stores=ours --workloads=first:put:20/s --rounds=1 --first-seconds=8, first:put:20/s until 8 s",
        "'--stores=ours,postgresql --workloads=add@4,transact@4 --rounds=1 --warm-up=0 --settle=2 --seconds=1', failed",
        "'--stores=ours,gateway,zookeeper --round-trip=2ms --workloads=put:50/s:random --rounds=1 --keys=1000 --warm-up=0 --settle=2 --seconds=1', random at 2 ms",
        "outbox --databases=postgresql --quick, relay heap MiB",
        "sets --databases=postgresql --quick, ratio to single tables",
        "tpcc --quick, round trips",
        "'locks --stores=ours,zookeeper --workloads=contended@2 --rounds=1 --warm-up=0 --seconds=3', ours:zookeeper",
        "young --stores=ours --idle=1 --periods=1 --seconds=1, % of a core per member",
        "values --quick, MiB/s",
        "keys --quick, store MiB/member",
        "memory --quick, heap bytes each",
        "plan --quick, predicted ops/s",
        "overload --stores=ours --keys=1000 --warm-up=0 --seconds=1, lock lost",
        "page --quick, Ratio to etcd"
    })
    void a_benchmark_prints_its_table(String command, String column) {
        StringWriter output = new StringWriter();
        // The data must be on a disk, and the temporary directory may not be.
        String arguments = command + " --directory=target/peers-it";
        String[] all = Stream.concat(
                        Arrays.stream(arguments.split(" ")), Stream.of("--lock=" + temporary.resolve("lock")))
                .toArray(String[]::new);

        int exitCode =
                PeersCommand.commandLine().setOut(new PrintWriter(output)).execute(all);

        assertThat(output.toString()).contains(column).doesNotContain("ERROR");
        assertThat(exitCode).isZero();
    }
}
