package io.ratiskv.benchmarks;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.DeleteRangeRequest;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.command.CommandBatch;
import io.ratiskv.server.mvcc.KeyInterval;
import io.ratiskv.server.mvcc.RangeCursor;
import io.ratiskv.server.mvcc.RangeQuery;
import io.ratiskv.server.mvcc.ReadView;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/** Measures a queue of 1,000 keys with increasing numbers. Keys that were consumed earlier should cost nothing. */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Fork(1)
@Warmup(iterations = 3, time = 3)
@Measurement(iterations = 5, time = 3)
public class QueueBenchmark {
    private static final int LENGTH = 1_000;
    private static final int ENTRY = 250;
    private static final int PAGE_BYTES = 1 << 20;
    private static final byte[] REST = {0};

    /** Put and taken before. */
    @Param({"1000", "1000000"})
    private int keys;

    @Param("67108864")
    private long newestBytes;

    private final Keys names = new Keys(1);
    private FilledState state;
    private int end;

    @Setup(Level.Trial)
    public void fill() throws IOException {
        state = new FilledState(LENGTH, newestBytes);
        end = LENGTH;
        while (end < LENGTH + keys) {
            CommandBatch.Builder entry = Keys.entry();
            for (int i = 0; i < ENTRY; i++) {
                entry.addCommands(delete(Keys.name(end - LENGTH))).addCommands(names.put(end++));
            }
            state.apply(entry.build());
        }
    }

    @TearDown(Level.Trial)
    public void close() throws IOException {
        state.close();
    }

    @Benchmark
    public byte[] first() {
        RangeQuery query = new RangeQuery(
                KeyInterval.of(Keys.name(0), REST), 1, RangeQuery.SortBy.KEY, false, false, false, false, 0, 0, 0, 0);
        try (ReadView view = state.state().readAt(0);
                RangeCursor cursor = view.range(query)) {
            return cursor.next(PAGE_BYTES).keyVersions().get(0).key();
        }
    }

    /** Looks for the first, deletes it and puts another one at the end. */
    @Benchmark
    public List<byte[]> takeAndPut() {
        return state.apply(delete(first()), names.put(end++));
    }

    private static Command delete(byte[] key) {
        return Command.newBuilder()
                .setDeleteRange(DeleteRangeRequest.newBuilder().setKey(ByteString.copyFrom(key)))
                .build();
    }
}
