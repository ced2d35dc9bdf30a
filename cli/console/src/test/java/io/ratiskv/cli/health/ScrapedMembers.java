package io.ratiskv.cli.health;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.awaitility.Awaitility.await;

import io.ratiskv.server.ServerParts;
import io.ratiskv.server.apply.ReplicatedState;
import io.ratiskv.server.command.CommandBatch;
import io.ratiskv.server.raft.RaftParts;
import io.ratiskv.server.testing.EmbeddedCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.stream.IntStream;

/** Runs three members in this JVM and scrapes their metrics over HTTP. */
final class ScrapedMembers implements AutoCloseable {
    private static final int SIZE = 3;

    private final EmbeddedCluster cluster;
    private final AtomicIntegerArray applyingHeld = new AtomicIntegerArray(SIZE);
    private final AtomicIntegerArray diskHeld = new AtomicIntegerArray(SIZE);
    private final AtomicIntegerArray misapplying = new AtomicIntegerArray(SIZE);

    ScrapedMembers(Path directory) {
        cluster = EmbeddedCluster.numberedFrom(0, directory, SIZE, "--log.slow-operation=1ms");
    }

    void start(int member, String... settings) throws IOException, InterruptedException {
        cluster.member(member).parts(parts(member)).start(settings);
    }

    void stop(int member) throws IOException, InterruptedException {
        cluster.member(member).stop();
    }

    private List<Integer> running() {
        return IntStream.range(0, SIZE)
                .filter(i -> cluster.member(i).isRunning())
                .boxed()
                .toList();
    }

    /** Whether this member applies nothing for a while. */
    void holdApplying(int member, boolean hold) {
        applyingHeld.set(member, hold ? 1 : 0);
    }

    /** Whether this member's disk finishes no write of the log for a while. */
    void holdDisk(int member, boolean hold) {
        diskHeld.set(member, hold ? 1 : 0);
    }

    /** From now on this member stores other values than the log contains. */
    void misapplyPuts(int member) {
        misapplying.set(member, 1);
    }

    private static CommandBatch withoutValues(CommandBatch batch) {
        CommandBatch.Builder changed = batch.toBuilder();
        changed.getCommandsBuilderList().stream()
                .filter(command -> command.hasPut())
                .forEach(command -> command.getPutBuilder().clearValue());
        return changed.build();
    }

    private ServerParts parts(int member) {
        RaftParts raft = new RaftParts() {
            @Override
            public List<byte[]> apply(ReplicatedState state, long term, long index, CommandBatch batch) {
                awaitRelease(applyingHeld, member);
                return state.apply(term, index, misapplying.get(member) == 0 ? batch : withoutValues(batch));
            }

            @Override
            public void syncing(long index) {
                awaitRelease(diskHeld, member);
            }
        };
        return new ServerParts() {
            @Override
            public RaftParts raft() {
                return raft;
            }
        };
    }

    private static void awaitRelease(AtomicIntegerArray held, int member) {
        if (held.get(member) != 0) {
            await().atMost(TIMEOUT).until(() -> held.get(member) == 0);
        }
    }

    String endpoint(int member) {
        return cluster.member(member).endpoint();
    }

    String[] endpoints() {
        return new String[] {endpoint(0), endpoint(1), endpoint(2)};
    }

    /** Waits for a leader. */
    int leader() {
        return await("a leader")
                .until(this::readyLeader, OptionalInt::isPresent)
                .getAsInt();
    }

    private OptionalInt readyLeader() throws IOException {
        for (int member : running()) {
            if (value(member, "ratiskv_raft_ready_leader_state") == 1) {
                return OptionalInt.of(member);
            }
        }
        return OptionalInt.empty();
    }

    int follower() {
        int leader = leader();
        return running().stream().filter(member -> member != leader).findFirst().orElseThrow();
    }

    /** Over all members that run and all labels; {@code name} or <code>name{label="value"}</code>, of which the last quote may be missing. */
    double total(String series) throws IOException {
        return values(series).stream().mapToDouble(Double::doubleValue).sum();
    }

    List<Double> values(String series) throws IOException {
        List<Double> values = new ArrayList<>();
        for (int member : running()) {
            values.addAll(values(member, series));
        }
        return values;
    }

    double value(int member, String series) throws IOException {
        return values(member, series).stream().mapToDouble(Double::doubleValue).sum();
    }

    private List<Double> values(int member, String series) throws IOException {
        int brace = series.indexOf('{');
        String name = brace < 0 ? series : series.substring(0, brace);
        String label = brace < 0 ? "" : series.substring(brace + 1).replace("}", "");
        return page(member, "/metrics")
                .lines()
                .filter(line -> line.startsWith(name + " ") || line.startsWith(name + "{"))
                .filter(line -> line.contains(label) && !line.endsWith(" NaN"))
                .map(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .toList();
    }

    String page(int member, String path) throws IOException {
        return new MemberPages(TIMEOUT).get(cluster.member(member).httpEndpoint(), path);
    }

    @Override
    public void close() throws IOException, InterruptedException {
        cluster.close();
    }
}
