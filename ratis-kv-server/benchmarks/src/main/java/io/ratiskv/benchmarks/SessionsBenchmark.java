package io.ratiskv.benchmarks;

import io.ratiskv.server.command.CommandBatch;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Measures a put with many concurrent clients: small entries with a few puts from each client, each of which has
 * unconfirmed responses.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Fork(1)
@Warmup(iterations = 3, time = 3)
@Measurement(iterations = 5, time = 3)
public class SessionsBenchmark {
    private static final int CLIENTS = 16;
    private static final int PUTS_OF_EACH = 4;
    private static final int KEYS = 100_000;
    private static final int BYTES_OF_NEWEST = 64 << 20;

    /** The number of unconfirmed responses of each client. */
    @Param({"4", "1000"})
    private int open;

    private FilledState state;
    private Keys any;
    private long sequence;

    @Setup(Level.Trial)
    public void fill() throws IOException {
        state = new FilledState(KEYS, BYTES_OF_NEWEST);
        any = new Keys(KEYS);
        for (int client = 0; client < CLIENTS; client++) {
            state.openSession("benchmark-" + client);
        }
        sequence = 1;
    }

    @TearDown(Level.Trial)
    public void close() throws IOException {
        state.close();
    }

    @Benchmark
    @OperationsPerInvocation(CLIENTS * PUTS_OF_EACH)
    public List<byte[]> overwriteByMany() {
        CommandBatch.Builder batch = Keys.entry();
        for (int put = 0; put < PUTS_OF_EACH; put++) {
            for (long session = 1; session <= CLIENTS; session++) {
                batch.addCommands(any.putAnyAs(session, sequence, Math.max(1, sequence - open + 1)));
            }
            sequence++;
        }
        return state.applyPuts(batch.build());
    }
}
