package io.ratiskv.jepsen.nemesis;

import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Member;
import io.ratiskv.jepsen.wire.WireConnection;
import io.ratiskv.jepsen.wire.WireException;
import io.ratiskv.protocol.CompactRequest;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.StatusResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * Requests a snapshot or a compaction under load, as operators and their scheduled jobs do. If another fault prevented
 * a response, the request is repeated once when this fault ends. Evidence: the members' responses.
 */
final class MaintenanceFault implements Nemesis {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final String name;
    private final LocalCluster cluster;
    private final Task task;
    private final boolean oneIsEnough;
    private @Nullable Random again;
    private String seen = "";

    /** Runs the task on one member and returns its response. */
    @FunctionalInterface
    private interface Task {
        String run(Member member, Random random) throws IOException;
    }

    private MaintenanceFault(String name, LocalCluster cluster, Task task, boolean oneIsEnough) {
        this.name = name;
        this.cluster = cluster;
        this.task = task;
        this.oneIsEnough = oneIsEnough;
    }

    /** Every member takes a snapshot, and so drops what its log no longer needs. */
    static MaintenanceFault snapshot(LocalCluster cluster) {
        return new MaintenanceFault(
                "snapshot-now", cluster, (member, random) -> "at " + member.takeSnapshot(TIMEOUT), false);
    }

    /**
     * Compacts to a revision in the newer half of the retained history. Tries each member in turn, because only the
     * leader accepts the request.
     */
    static MaintenanceFault compact(LocalCluster cluster) {
        return new MaintenanceFault("compact", cluster, MaintenanceFault::compact, true);
    }

    private static String compact(Member member, Random random) throws IOException {
        try (WireConnection connection = member.connect(TIMEOUT)) {
            StatusResponse status = connection.status();
            long kept = status.getRevision() - status.getCompactRevision();
            long revision = status.getRevision() - (long) (kept / 2.0 * random.nextDouble());
            return "up to "
                    + connection
                            .callOrThrow(Request.newBuilder()
                                    .setCompact(CompactRequest.newBuilder().setRevision(revision)))
                            .getCompact()
                            .getCompactRevision();
        }
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public Optional<String> unavailable() {
        return Optional.empty();
    }

    @Override
    public String begin(Random random) {
        seen = "";
        again = random;
        return ask(random);
    }

    @Override
    public void end() {
        Random random = again;
        again = null;
        if (random != null && seen.isEmpty()) {
            String answers = ask(random);
            if (!seen.isEmpty()) {
                seen += " on the second request: " + answers;
            }
        }
    }

    private String ask(Random random) {
        List<String> answers = new ArrayList<>();
        for (Member member : Victims.ALL.choose(cluster, random)) {
            try {
                answers.add(member.id() + " " + task.run(member, random));
                seen = "answered";
            } catch (WireException e) {
                // Other faults may make a member reject the request. Only a successful response is evidence.
                answers.add(member.id() + " refused: " + e.getMessage());
            } catch (IOException e) {
                answers.add(member.id() + " did not respond: " + e.getMessage());
            }
            if (oneIsEnough && !seen.isEmpty()) {
                break;
            }
        }
        return answers.isEmpty() ? "no member is up" : String.join(", ", answers);
    }

    @Override
    public Optional<String> evidence() {
        return seen.isEmpty() ? Optional.empty() : Optional.of(seen);
    }
}
