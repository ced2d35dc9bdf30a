package io.ratiskv.server.compaction;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.CompactRequest;
import io.ratiskv.protocol.DeleteRangeRequest;
import io.ratiskv.protocol.PutRequest;
import io.ratiskv.server.apply.ReplicatedState;
import io.ratiskv.server.apply.StateLimits;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.command.CommandBatch;
import io.ratiskv.server.command.LogFormat;
import io.ratiskv.server.config.CompactionConfig;
import io.ratiskv.server.mvcc.KeyInterval;
import io.ratiskv.server.mvcc.RangeCursor;
import io.ratiskv.server.mvcc.RangeQuery;
import io.ratiskv.server.mvcc.ReadView;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A day of queues, sessions and locks in a minute, since the log's clock runs as fast as its entries are applied, with
 * the retention that new clusters have. {@code -Dtests.rate} sets how many keys of each kind come and go in a second of
 * that day. Times are the CPU's, so that a busy machine does not count.
 */
@Tag("soak")
class DayOfChurnTest {
    private static final int RATE = Integer.getInteger("tests.rate", 1);
    private static final int LIVE = 1_000;
    private static final int HOURS = 24;
    private static final int SECONDS_OF_AN_HOUR = 3_600;
    private static final int SAMPLES = 15;
    private static final int SCRUBBED_AT_ONCE = 2_048;

    /** Hours of which the median is compared: from when history has its full length on, and the last ones. */
    private static final int COMPARED = 6;

    private static final int FIRST_COMPARED = 2;

    /** Times below this mean nothing. */
    private static final double LEAST_MILLIS = 0.5;

    @TempDir
    Path parent;

    private final Random random = new Random(1);
    private final List<String> sessions = new ArrayList<>();
    private final Map<String, List<Double>> reads = new LinkedHashMap<>();
    private final List<Double> disk = new ArrayList<>();
    private final HistoryRetention retention =
            new HistoryRetention(new CompactionConfig(0, Optional.empty(), Duration.ofSeconds(5)));
    private long index;
    private long queued;

    @Test
    void read_latency_and_disk_usage_stay_stable_over_a_day_of_churn() {
        try (ReplicatedState state = ReplicatedState.open(parent.resolve("db"), StateLimits.defaults())) {
            for (int hour = 1; hour <= HOURS; hour++) {
                liveThrough(state, hour - 1, 0, SECONDS_OF_AN_HOUR / 2);
                long halfAnHourAgo = state.revision();
                liveThrough(state, hour - 1, SECONDS_OF_AN_HOUR / 2, SECONDS_OF_AN_HOUR);
                // As each snapshot does.
                state.flush();
                disk.add(mebibytes(parent.resolve("db")));
                measure(state, halfAnHourAgo);
                print(hour, state);
            }
        }
        reads.forEach((read, millis) -> assertThat(compared(millis, HOURS - COMPARED))
                .as("%s, in the evening", read)
                .isLessThan(Math.max(LEAST_MILLIS, 1.5 * compared(millis, FIRST_COMPARED))));
        assertThat(compared(disk, HOURS - COMPARED)).as("disk").isLessThan(1.25 * compared(disk, FIRST_COMPARED));
    }

    private void liveThrough(ReplicatedState state, int hour, int from, int to) {
        for (int second = from; second < to; second++) {
            Duration now = Duration.ofHours(hour).plusSeconds(second);
            apply(state, now, comingAndGoing());
            if (second % 60 == 0) {
                long outlived = retention.outlived(state);
                if (outlived > 0) {
                    CompactRequest compact =
                            CompactRequest.newBuilder().setRevision(outlived).build();
                    apply(
                            state,
                            now,
                            List.of(Command.newBuilder().setCompact(compact).build()));
                }
                while (state.scrub(SCRUBBED_AT_ONCE)) {
                    // Continues until the compacted history is freed.
                }
            }
        }
    }

    private List<Command> comingAndGoing() {
        List<Command> commands = new ArrayList<>();
        for (int i = 0; i < RATE; i++) {
            commands.add(put(String.format("queue/%012d", queued++)));
            if (queued > LIVE) {
                commands.add(delete(String.format("queue/%012d", queued - LIVE - 1)));
            }
            String session = "session/" + new UUID(random.nextLong(), random.nextLong());
            commands.add(put(session));
            sessions.add(session);
            if (sessions.size() > LIVE) {
                commands.add(delete(sessions.remove(random.nextInt(sessions.size()))));
            }
            String lock = "lock/" + random.nextInt(100);
            commands.add(put(lock));
            commands.add(delete(lock));
        }
        return commands;
    }

    private void apply(ReplicatedState state, Duration now, List<Command> commands) {
        state.apply(
                1,
                index++,
                CommandBatch.newBuilder()
                        .setFormat(LogFormat.VERSION)
                        .setWriterReads(HistoryRetention.BOUNDED_SINCE_FORMAT)
                        .setLogTimeMs(now.toMillis())
                        .addAllCommands(commands)
                        .build());
    }

    private static Command put(String key) {
        return Command.newBuilder()
                .setPut(PutRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(key))
                        .setValue(ByteString.copyFrom(new byte[100])))
                .build();
    }

    private static Command delete(String key) {
        return Command.newBuilder()
                .setDeleteRange(DeleteRangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)))
                .build();
    }

    private void measure(ReplicatedState state, long earlier) {
        median(state, "the queue's first", "queue/", 1, 0);
        median(state, "all sessions", "session/", 0, 0);
        median(state, "all locks", "lock/", 0, 0);
        median(state, "the queue's first, half an hour ago", "queue/", 1, earlier);
        median(state, "all sessions, half an hour ago", "session/", 0, earlier);
    }

    private void median(ReplicatedState state, String name, String prefix, int limit, long revision) {
        byte[] end = prefix.getBytes(UTF_8);
        end[end.length - 1]++;
        RangeQuery query = new RangeQuery(
                KeyInterval.of(prefix.getBytes(UTF_8), end),
                limit,
                RangeQuery.SortBy.KEY,
                false,
                true,
                false,
                false,
                0,
                0,
                0,
                0);
        double[] millis = new double[SAMPLES];
        for (int i = 0; i < SAMPLES; i++) {
            long begun = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
            try (ReadView view = state.readAt(revision);
                    RangeCursor cursor = view.range(query)) {
                while (!cursor.next(1 << 20).isLast()) {
                    // Reads all of it.
                }
            }
            millis[i] = (ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - begun) / 1e6;
        }
        Arrays.sort(millis);
        reads.computeIfAbsent(name, any -> new ArrayList<>()).add(millis[SAMPLES / 2]);
    }

    private void print(int hour, ReplicatedState state) {
        StringBuilder line = new StringBuilder(String.format(
                Locale.ROOT, "hour %d: revision %,d, disk %.1f MiB", hour, state.revision(), disk.get(hour - 1)));
        reads.forEach((read, millis) ->
                line.append(String.format(Locale.ROOT, "; %s %.2f ms", read, millis.get(millis.size() - 1))));
        System.out.println(line);
    }

    private static double compared(List<Double> hours, int from) {
        return hours.subList(from, from + COMPARED).stream().sorted().toList().get(COMPARED / 2);
    }

    private static double mebibytes(Path directory) {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(Files::isRegularFile)
                            .mapToLong(DayOfChurnTest::size)
                            .sum()
                    / 1048576.0;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static long size(Path file) {
        try {
            return Files.exists(file) ? Files.size(file) : 0;
        } catch (IOException gone) {
            return 0; // RocksDB deletes what it has replaced.
        }
    }
}
