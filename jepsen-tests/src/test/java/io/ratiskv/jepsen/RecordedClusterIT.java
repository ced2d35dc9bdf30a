package io.ratiskv.jepsen;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.KvClient;
import io.ratiskv.client.Watch;
import io.ratiskv.client.WatchItem;
import io.ratiskv.client.WatchStream;
import io.ratiskv.jepsen.cluster.ClusterSpec;
import io.ratiskv.jepsen.cluster.Directories;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Member;
import io.ratiskv.jepsen.cluster.Poll;
import io.ratiskv.jepsen.wire.WireConnection;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Response;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Starts this build on the disks that a release left on three members, and replays the recorded requests, once after
 * the leader has raised the log format, and once after a restart. The responses must equal those of the release.
 * See {@code src/test/resources/compat}.
 */
class RecordedClusterIT {
    private static final int LOG_FORMAT = 8;
    // The codes below it mean: not here, or not now.
    private static final int REJECTED = 100;
    private static final Duration TURN = Duration.ofMinutes(5);

    /** {@code deploy/release/record-compat RELEASE} sets it: the present build is recorded as that release. */
    @BeforeAll
    static void record() throws IOException {
        String release = System.getProperty("ratiskv.record", "");
        if (release.isEmpty()) {
            return;
        }
        Path directory = Files.createDirectories(RecordedDisks.RELEASES.resolve(release));
        Path data = RecordedDisks.fresh("recorded-data");
        try (var _ = RecordedDisks.awaitTurn();
                LocalCluster cluster = LocalCluster.start(spec(data))) {
            Conversation.record(cluster, directory);
            for (Member member : cluster.members()) {
                member.process().terminate();
                assertThat(member.process().awaitExit(TIMEOUT)).isPresent();
            }
            RecordedDisks.pack(data, directory);
        }
    }

    static List<Path> releases() throws IOException {
        try (Stream<Path> releases = Files.list(RecordedDisks.RELEASES)) {
            return releases.filter(Files::isDirectory).sorted().toList();
        }
    }

    @ParameterizedTest
    @MethodSource("releases")
    void the_disks_of_a_release_are_raised_to_log_format_8_and_keep_their_content_across_a_restart(Path release)
            throws IOException, InterruptedException {
        Path data = RecordedDisks.fresh("compat-data");
        RecordedDisks.unpack(release, data);
        // One member has its store, one makes it from the snapshot and the log, one from nothing: from what a leader
        // sends.
        Directories.delete(data.resolve("n2").resolve("store"));
        try (var _ = RecordedDisks.awaitTurn();
                LocalCluster cluster = LocalCluster.start(spec(data));
                KvClient client = KvClient.builder()
                        .endpoints(List.of(cluster.endpoints().split(",")))
                        .deadline(TIMEOUT)
                        .build()) {
            RecordedDisks.awaitLogFormat(cluster, LOG_FORMAT);
            List<Conversation.Line> lines = Conversation.read(release);
            replay(cluster, client, lines);
            long hash = cluster.awaitSameState(TIMEOUT).getHash();

            cluster.members().forEach(member -> member.process().terminate());
            for (Member member : cluster.members()) {
                assertThat(member.process().awaitExit(TIMEOUT)).hasValue(0);
            }
            cluster.members().forEach(Member::start);
            cluster.awaitServing(TURN);
            assertThat(cluster.awaitSameState(TIMEOUT).getHash()).isEqualTo(hash);
            RecordedDisks.awaitLogFormat(cluster, LOG_FORMAT);
            // The rejected writes of the first replay have changed the hash.
            replay(
                    cluster,
                    client,
                    lines.stream().filter(line -> !line.request().hasHash()).toList());
            assertThat(client.put("after", "the upgrade").revision()).isPositive();

            Member lost = cluster.follower();
            lost.killAndWipe();
            lost.start();
            cluster.awaitServing(lost, TURN);
            cluster.awaitSameState(TIMEOUT);
        }
    }

    private static ClusterSpec spec(Path data) {
        return RecordedDisks.on(data, Scenario.spec(RecordedDisks.CLUSTER))
                .setting("raft.log-segment-bytes", "8MiB")
                .setting("snapshot.kept", "2");
    }

    private static void replay(LocalCluster cluster, KvClient client, List<Conversation.Line> lines)
            throws InterruptedException {
        for (Conversation.Line line : lines) {
            Response.Builder answer = Conversation.plain(answer(cluster, line.request())).toBuilder();
            // Errors have these two from log format 8 on.
            if (answer.hasError() && line.answer().getError().getReasonValue() == 0) {
                answer.getErrorBuilder().clearReason().clearSubject();
            }
            assertThat(answer.build()).as(line.name()).isEqualTo(Conversation.plain(line.answer()));
        }
        assertThat(events(client)).isEqualTo(Conversation.EVENTS);
    }

    /** Sends the request to the leader, and retries while there is none. */
    private static Response answer(LocalCluster cluster, Request request) {
        return Poll.until("a response from a leader", TURN, () -> {
            try (WireConnection connection = cluster.awaitLeader(TURN).connect(TIMEOUT)) {
                return Optional.of(connection.call(request.toBuilder()))
                        .filter(answer -> answer.getError().getCodeValue() >= REJECTED
                                || answer.getError().getCodeValue() == 0);
            } catch (IOException e) {
                return Optional.empty();
            }
        });
    }

    private static int events(KvClient client) throws InterruptedException {
        int events = 0;
        try (WatchStream stream = client.watch(Watch.prefix("history/").from(Conversation.FIRST_KEPT + 1))) {
            Optional<WatchItem> item = stream.poll(TIMEOUT);
            while (events < Conversation.EVENTS && item.isPresent()) {
                if (item.get() instanceof WatchItem.Changes changes) {
                    events += changes.events().size();
                }
                item = events < Conversation.EVENTS ? stream.poll(TIMEOUT) : Optional.empty();
            }
        }
        return events;
    }
}
