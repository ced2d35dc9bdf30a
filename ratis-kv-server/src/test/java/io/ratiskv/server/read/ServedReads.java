package io.ratiskv.server.read;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.ratiskv.protocol.Consistency;
import io.ratiskv.protocol.RangeRequest;
import io.ratiskv.protocol.RangeResponse;
import io.ratiskv.protocol.Response;
import io.ratiskv.server.consensus.Refusal;
import io.ratiskv.server.fakes.FakeLog;
import io.ratiskv.server.fakes.FakeState;
import io.ratiskv.server.fakes.ManualClock;
import io.ratiskv.server.fakes.ManualTimer;
import io.ratiskv.server.fakes.TaskQueue;
import io.ratiskv.server.runtime.AlarmClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A fixture for reads of an in-memory state, in which the test completes the rounds and runs the threads. */
abstract class ServedReads {
    static final int QUEUE_MAX = 2_000;

    final ManualClock clock = new ManualClock();
    final ManualTimer timer = new ManualTimer(clock);
    final AlarmClock alarm = new AlarmClock(timer, clock);
    final FakeLog log = new FakeLog();
    final FakeState state = new FakeState();
    final List<CompletableFuture<Long>> rounds = new ArrayList<>();
    TaskQueue pool = new TaskQueue();
    final FairReads fair = new FairReads(task -> pool.execute(task), QUEUE_MAX, clock);
    final TaskQueue coldPool = new TaskQueue();
    final KeyReads keys = new KeyReads(fair, new FairReads(coldPool, QUEUE_MAX, clock), 8);
    ReadService reads = service();

    void prove() {
        range(request(Consistency.LINEARIZABLE));
        rounds.get(0).complete(7L);
        reads.applied(7, 1);
        pool.runAll();
    }

    Answer<RangeResponse> range(RangeRequest request) {
        Answer<RangeResponse> answer = new Answer<>(1_000);
        reads.range(request, deadline(), answer);
        return answer;
    }

    long deadline() {
        return clock.in(Duration.ofSeconds(2));
    }

    static RangeRequest bounded(long maxAgeMs) {
        return request(Consistency.BOUNDED).toBuilder().setMaxAgeMs(maxAgeMs).build();
    }

    static RangeRequest request(Consistency consistency) {
        return RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("k"))
                .setConsistency(consistency)
                .build();
    }

    ReadService service() {
        ReadLimits limits = new ReadLimits(
                1,
                QUEUE_MAX,
                1_000,
                Duration.ofSeconds(1),
                1 << 20,
                1 << 20,
                32 << 20,
                16 << 20,
                Duration.ofMillis(50));
        ReadIndexSource source = () -> {
            CompletableFuture<Long> round = new CompletableFuture<>();
            rounds.add(round);
            return round;
        };
        return new ReadService(source, state, log::status, fair, keys, limits, clock, alarm);
    }

    /** Takes so many parts, then no more until the test wants. */
    static final class Answer<T> implements ReadReply<T> {
        final List<T> parts = new ArrayList<>();
        final List<Boolean> continued = new ArrayList<>();

        @Nullable
        Refusal refused;

        Object connection = this;
        boolean gone;
        boolean readsSlowly;
        private int capacity;
        private @Nullable Runnable resume;

        Answer(int capacity) {
            this.capacity = capacity;
        }

        T last() {
            assertThat(parts).as("answered").isNotEmpty();
            return parts.get(parts.size() - 1);
        }

        Refusal refusal() {
            Refusal r = refused;
            if (r == null) {
                throw new AssertionError("not refused: " + parts);
            }
            return r;
        }

        void takeMore(int more) {
            capacity += more;
            Runnable waiting = resume;
            if (waiting != null) {
                resume = null;
                waiting.run();
            }
        }

        @Override
        public void part(T part, boolean continues) {
            capacity--;
            parts.add(part);
            continued.add(continues);
        }

        @Override
        @SuppressWarnings("unchecked") // only ranges use this method
        public void answered(byte[] response) {
            try {
                part((T) Response.parseFrom(response).getRange(), false);
            } catch (InvalidProtocolBufferException e) {
                throw new AssertionError("no response", e);
            }
        }

        @Override
        public void refused(Refusal refusal) {
            refused = refusal;
        }

        @Override
        public boolean isWritable() {
            return capacity > 0;
        }

        @Override
        public ReadOwner owner() {
            return new ReadOwner(connection, "query", false);
        }

        @Override
        public boolean isStalled() {
            return !isWritable() && !readsSlowly;
        }

        @Override
        public void whenWritable(Runnable then) {
            resume = then;
        }

        @Override
        public boolean mayInclude(RangeRequest further) {
            return true;
        }

        @Override
        public boolean isGone() {
            return gone;
        }
    }
}
