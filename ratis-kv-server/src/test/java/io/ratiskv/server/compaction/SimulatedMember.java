package io.ratiskv.server.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.TextFormat;
import io.ratiskv.protocol.Response;
import io.ratiskv.server.apply.ReplicatedState;
import io.ratiskv.server.apply.StateLimits;
import io.ratiskv.server.apply.StateSummary;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.command.CommandBatch;
import io.ratiskv.server.config.CompactionConfig;
import io.ratiskv.server.storage.StoreConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The real state and store of a leader, whose log time advances only when a test says so. */
final class SimulatedMember implements AutoCloseable {
    private static final long CREATED_WALL_MILLIS = 1_800_000_000_000L;

    /** Small, so that a light load fills the caches and causes many flushes. */
    private static final StateLimits LIMITS = new StateLimits(
            new StoreConfig(8 << 20, 4 << 20, 1_000, 2, Duration.ofSeconds(10)), 1 << 20, 1 << 20, 1 << 20);

    private final Path parent;
    private final HistoryRetention retention;
    private Path directory;
    private ReplicatedState state;
    private long nowMillis;

    SimulatedMember(Path parent, Duration retainTime) {
        this.parent = parent;
        this.retention = new HistoryRetention(new CompactionConfig(0, Optional.of(retainTime), retainTime));
        this.directory = parent.resolve("store");
        this.state = ReplicatedState.open(directory, LIMITS);
    }

    ReplicatedState state() {
        return state;
    }

    HistoryRetention retention() {
        return retention;
    }

    Path directory() {
        return directory;
    }

    void advance(Duration time) {
        nowMillis += time.toMillis();
    }

    /** Applies one command in protobuf's text format. */
    Response apply(String command) {
        try {
            return apply(List.of(TextFormat.parse(command, Command.class))).get(0);
        } catch (TextFormat.ParseException e) {
            throw new AssertionError(command, e);
        }
    }

    /** Applies one entry, all of whose commands must succeed. */
    List<Response> apply(List<Command> commands) {
        CommandBatch entry = CommandBatch.newBuilder()
                .setFormat(state.supportedFormat())
                .setWriterReads(state.supportedFormat())
                .setLogTimeMs(nowMillis)
                .setWallTimeMs(CREATED_WALL_MILLIS + nowMillis)
                .addAllCommands(commands)
                .build();
        return state.apply(1, state.applied().index() + 1, entry).stream()
                .map(SimulatedMember::successful)
                .toList();
    }

    /** Does what {@link Housekeeping} does periodically. */
    void compact() {
        long revision = retention.outlived(state);
        if (revision > 0) {
            apply("compact { revision: " + revision + " }");
        }
        while (state.scrub(2_048)) {
            // Continues until the compacted history is deleted.
        }
    }

    void restart() {
        StateSummary before = state.summary();
        state.close();
        state = ReplicatedState.open(directory, LIMITS);
        assertThat(state.summary()).isEqualTo(before);
    }

    void restartFromSnapshot() {
        directory = parent.resolve("snapshot-" + state.applied().index());
        state.checkpoint(directory);
        restart();
    }

    @Override
    public void close() {
        state.close();
    }

    private static Response successful(byte[] encoded) {
        try {
            Response response = Response.parseFrom(encoded);
            if (response.hasError()) {
                throw new AssertionError("a command has failed: " + response.getError());
            }
            return response;
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
    }
}
