package io.ratiskv.benchmarks;

import com.google.protobuf.InvalidProtocolBufferException;
import io.ratiskv.protocol.OpenSessionRequest;
import io.ratiskv.protocol.OpenSessionResponse;
import io.ratiskv.protocol.Response;
import io.ratiskv.server.apply.ReplicatedState;
import io.ratiskv.server.apply.StateLimits;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.command.CommandBatch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** A member's state in its own directory, filled with keys, and a source of entries that continue its log. */
final class FilledState implements AutoCloseable {
    private static final int LOADED_AT_ONCE = 1_000;

    private final Path directory;
    private final StateLimits limits;
    private ReplicatedState state;
    private long index;

    /**
     * @param keys written before
     * @param newestBytes of heap for newest states, see {@code storage.newest-bytes}
     */
    FilledState(int keys, long newestBytes) throws IOException {
        directory = Files.createTempDirectory("ratis-kv-benchmark");
        StateLimits d = StateLimits.defaults();
        limits = new StateLimits(d.store(), d.sortBytesMax(), newestBytes, d.batchBytesMax());
        state = ReplicatedState.open(directory.resolve("store"), limits);
        Keys all = new Keys(keys);
        for (int from = 0; from < keys; from += LOADED_AT_ONCE) {
            CommandBatch.Builder batch = Keys.entry();
            for (int i = from; i < Math.min(keys, from + LOADED_AT_ONCE); i++) {
                batch.addCommands(all.put(i));
            }
            apply(batch.build());
        }
    }

    ReplicatedState state() {
        return state;
    }

    /** As a member that is started again. */
    void reopen() {
        state.close();
        state = ReplicatedState.open(directory.resolve("store"), limits);
    }

    /** Opens a session, as a client does before it writes. */
    OpenSessionResponse openSession(String identity) {
        List<byte[]> answers = apply(Command.newBuilder()
                .setOpenSession(
                        OpenSessionRequest.newBuilder().setIdentity(identity).setInstance(1))
                .build());
        return response(answers).getOpenSession();
    }

    /** Applies puts, and sees that the first was one: a benchmark of refusals would be fast. */
    List<byte[]> applyPuts(CommandBatch batch) {
        List<byte[]> answers = apply(batch);
        Response first = response(answers);
        if (!first.hasPut()) {
            throw new IllegalStateException("was not applied: " + first);
        }
        return answers;
    }

    private static Response response(List<byte[]> answers) {
        try {
            return Response.parseFrom(answers.get(0));
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException(e);
        }
    }

    List<byte[]> apply(Command... commands) {
        return apply(Keys.entry().addAllCommands(List.of(commands)).build());
    }

    List<byte[]> apply(CommandBatch batch) {
        return state.apply(1, ++index, batch);
    }

    @Override
    public void close() throws IOException {
        state.close();
        try (Stream<Path> files = Files.walk(directory)) {
            files.sorted(Comparator.reverseOrder()).forEach(FilledState::delete);
        }
    }

    private static void delete(Path file) {
        try {
            Files.delete(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
