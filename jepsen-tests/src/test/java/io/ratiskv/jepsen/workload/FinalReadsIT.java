package io.ratiskv.jepsen.workload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.KvClient;
import io.ratiskv.jepsen.cluster.ClusterSpec;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.history.BankRequest;
import io.ratiskv.jepsen.history.Call;
import io.ratiskv.jepsen.history.CounterRequest;
import io.ratiskv.jepsen.history.Mop;
import io.ratiskv.jepsen.history.Operation;
import io.ratiskv.jepsen.history.PhantomRequest;
import io.ratiskv.jepsen.history.Recorded;
import io.ratiskv.jepsen.history.RevisionRequest;
import io.ratiskv.jepsen.history.SetRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that workloads end with reads, because only a read after the last write shows that it was retained. Workloads
 * that verify their final state by other means are not covered.
 */
@Tag("soak") // Checks the workloads, not the store; SmokeIT runs them all.
class FinalReadsIT {
    private static final long CALLS = 250;

    private static LocalCluster cluster;
    private static KvClient client;

    @BeforeAll
    static void start() {
        cluster = LocalCluster.start(ClusterSpec.named("final-reads").members(1));
        client = Clients.open(cluster.endpoints(), "final-reads");
    }

    @AfterAll
    static void stop() {
        client.close();
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"register", "counter", "set", "append", "wr", "bank", "phantom", "session", "staleness", "past"})
    void every_workload_ends_with_reads_of_everything_that_it_wrote(String name) throws IOException {
        Meter meter = new Meter(0, CALLS);
        Workload workload = Workloads.byName(
                name,
                new WorkloadSetup(
                        name + "/",
                        List.of(client),
                        List.of(client),
                        2,
                        meter,
                        7,
                        System.nanoTime(),
                        Files.createDirectories(cluster.directory().resolve(name))));
        workload.start();
        await().until(meter::stopped);
        WorkloadResult result = workload.finish();

        Map<String, Integer> written = new HashMap<>();
        Map<String, Integer> readFrom = new HashMap<>();
        for (Recorded call : result.calls()) {
            for (Touched touched : touched(call)) {
                if (call.ok() && touched.read()) {
                    readFrom.merge(touched.what(), call.invokedAt(), Math::max);
                } else if (call.ok()) {
                    written.merge(touched.what(), call.endedAt(), Math::max);
                }
            }
        }
        assertThat(written).isNotEmpty();
        written.forEach((what, at) ->
                assertThat(readFrom.getOrDefault(what, -1)).as(what).isGreaterThan(at));
        assertThat(result.verdicts()).allMatch(verdict -> verdict.violations().isEmpty());
    }

    private record Touched(String what, boolean read) {}

    private static List<Touched> touched(Recorded recorded) {
        if (recorded instanceof Operation o) {
            return List.of(new Touched(o.key(), !o.writes()));
        }
        Object input = ((Call<?, ?>) recorded).input();
        if (input instanceof List<?> steps) {
            List<Touched> touched = new ArrayList<>();
            steps.forEach(step -> touched.add(
                    new Touched(((Mop) step).key(), step instanceof Mop.Read || step instanceof Mop.ReadList)));
            return touched;
        }
        if (input instanceof CounterRequest counter) {
            return List.of(new Touched(counter.key(), counter instanceof CounterRequest.Read));
        }
        if (input instanceof RevisionRequest revision) {
            return List.of(new Touched(revision.key(), revision instanceof RevisionRequest.Read));
        }
        if (input instanceof PhantomRequest place) {
            return List.of(new Touched(place.range(), place instanceof PhantomRequest.Count));
        }
        return List.of(new Touched("all", input instanceof SetRequest.ReadAll || input instanceof BankRequest.ReadAll));
    }
}
