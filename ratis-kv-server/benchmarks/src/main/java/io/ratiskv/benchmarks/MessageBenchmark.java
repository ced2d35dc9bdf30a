package io.ratiskv.benchmarks;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.CommitRequest;
import io.ratiskv.protocol.ConsumerRequest;
import io.ratiskv.protocol.LeaseGrantRequest;
import io.ratiskv.protocol.Operation;
import io.ratiskv.protocol.QueueRequest;
import io.ratiskv.protocol.QueueSpec;
import io.ratiskv.protocol.SendRequest;
import io.ratiskv.protocol.SettleRequest;
import io.ratiskv.protocol.TakeRequest;
import io.ratiskv.protocol.TakeResponse;
import io.ratiskv.server.command.Command;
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
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Measures a queue with a given number of waiting messages. That number should affect only memory and restart time.
 * Their heap usage is printed before each measurement.
 */
@State(Scope.Benchmark)
@Fork(1)
public class MessageBenchmark {
    private static final String QUEUE = "orders";
    private static final long LEASE = 1;
    private static final long CONSUMER = 1;
    private static final int SENT_AT_ONCE = 1_000;
    private static final int BODY_BYTES = 256;
    private static final int NEWEST_BYTES = 1 << 20;

    @Param({"1000", "1000000"})
    private int waiting;

    /** 0: messages have no group; 1: each has one of its own. */
    @Param({"0", "1"})
    private int grouped;

    private FilledState state;
    private long sent;
    private long lastToken;

    @Setup(Level.Trial)
    public void fill() throws IOException {
        state = new FilledState(0, NEWEST_BYTES);
        state.apply(
                Command.newBuilder()
                        .setQueue(QueueRequest.newBuilder()
                                .setDefine(QueueSpec.newBuilder()
                                        .setName(QUEUE)
                                        .setMessagesMax(Integer.MAX_VALUE)
                                        .setBytesMax(Long.MAX_VALUE)))
                        .build(),
                Command.newBuilder()
                        .setLeaseGrant(
                                LeaseGrantRequest.newBuilder().setId(LEASE).setTtlMs(3_600_000))
                        .build());
        long before = usedBytes();
        while (sent < waiting) {
            CommandBatch.Builder entry = Keys.entry();
            for (int i = 0; i < SENT_AT_ONCE; i++) {
                entry.addCommands(commit(send()));
            }
            state.apply(entry.build());
        }
        long taken = usedBytes() - before;
        System.out.printf("%n%d waiting messages take %d bytes of heap each%n", sent, taken / sent);
        state.apply(Command.newBuilder()
                .setConsumer(ConsumerRequest.newBuilder()
                        .setId(CONSUMER)
                        .setQueue(QUEUE)
                        .setLease(LEASE)
                        .setPrefetch(1))
                .build());
    }

    @TearDown(Level.Trial)
    public void close() throws IOException {
        state.close();
    }

    private static long usedBytes() {
        Runtime runtime = Runtime.getRuntime();
        for (int i = 0; i < 3; i++) {
            System.gc();
        }
        return runtime.totalMemory() - runtime.freeMemory();
    }

    /** The first message is taken and done, in one commit with a new one at the end. */
    @Benchmark
    @BenchmarkMode(Mode.AverageTime)
    @OutputTimeUnit(TimeUnit.MICROSECONDS)
    @Warmup(iterations = 3, time = 3)
    @Measurement(iterations = 5, time = 3)
    public List<byte[]> takeAndSend() {
        return state.apply(commit(send(), done(take())));
    }

    /** A member opens its store, and the first message is there. */
    @Benchmark
    @BenchmarkMode(Mode.SingleShotTime)
    @OutputTimeUnit(TimeUnit.MILLISECONDS)
    @Warmup(iterations = 2)
    @Measurement(iterations = 5)
    public long restart() {
        state.reopen();
        lastToken = 0;
        return take();
    }

    private long take() {
        TakeResponse taken = state.state()
                .queues()
                .take(TakeRequest.newBuilder()
                        .setConsumer(CONSUMER)
                        .setAfterToken(lastToken)
                        .build());
        lastToken = taken.getMessages(0).getToken();
        return lastToken;
    }

    private Operation send() {
        sent++;
        return Operation.newBuilder()
                .setSend(SendRequest.newBuilder()
                        .setQueue(QUEUE)
                        .setGroup(grouped == 0 ? "" : "users/" + sent)
                        .setBody(ByteString.copyFrom(new byte[BODY_BYTES])))
                .build();
    }

    private static Operation done(long token) {
        return Operation.newBuilder()
                .setSettle(SettleRequest.newBuilder().setToken(token))
                .build();
    }

    private static Command commit(Operation... writes) {
        return Command.newBuilder()
                .setCommit(CommitRequest.newBuilder().addAllWrites(List.of(writes)))
                .build();
    }
}
