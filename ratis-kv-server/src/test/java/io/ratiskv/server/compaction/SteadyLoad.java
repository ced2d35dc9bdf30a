package io.ratiskv.server.compaction;

import static com.google.protobuf.ByteString.copyFromUtf8;

import io.ratiskv.protocol.DeliveredMessage;
import io.ratiskv.protocol.LeaseKeepAliveRequest;
import io.ratiskv.protocol.OpenSessionResponse;
import io.ratiskv.protocol.Operation;
import io.ratiskv.protocol.PutRequest;
import io.ratiskv.protocol.SettleRequest;
import io.ratiskv.protocol.TakeRequest;
import io.ratiskv.protocol.TxnRequest;
import io.ratiskv.server.command.Command;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Random;

/** The writes of several services whose amount of live data stays the same, while no name is ever used twice. */
final class SteadyLoad {
    static final int SESSIONS = 2_000;

    private static final int STEPS_PER_CLIENT = 40;
    private static final int STEPS_PER_JOB = 4;
    private static final int WAITERS = 3;

    private final SimulatedMember member;
    private final long clientMillis;
    private final Random random = new Random(1);
    private final Deque<String> sessions = new ArrayDeque<>();
    private final Deque<String> waiters = new ArrayDeque<>();
    private final List<Command> entry = new ArrayList<>();
    private OpenSessionResponse client = OpenSessionResponse.getDefaultInstance();
    private long sequence;
    /** Also the id of the client's consumer. */
    private long lease;

    private long steps;

    SteadyLoad(SimulatedMember member, Duration step) {
        this.member = member;
        this.clientMillis = step.toMillis() * STEPS_PER_CLIENT;
        member.apply("queue { define { name: 'dead' time_to_live_ms: 7200000 } }");
        member.apply("queue { define { name: 'jobs' dead_letter_queue: 'dead' dedupe_ms: 3600000 } }");
        member.apply("queue { bind { topic: 'events' queue: 'jobs' } }");
        member.apply("put { key: 'config/quiet' }");
        while (sessions.size() < SESSIONS) {
            sessions.add("session/" + randomId());
            member.apply("put { key: '%s' }".formatted(sessions.getLast()));
        }
    }

    /** Applies the next entry. */
    void step() {
        if (steps % STEPS_PER_CLIENT == 0) {
            replaceClient();
        }
        entry.clear();
        TxnRequest.Builder login = replaceOldest(sessions, SESSIONS, put("session/" + randomId()));
        add(Command.newBuilder().setTxn(login.addSuccess(Operation.newBuilder().setPut(put("hot")))));
        if (steps++ % STEPS_PER_JOB == 0) {
            add(Command.newBuilder()
                    .setLeaseKeepAlive(LeaseKeepAliveRequest.newBuilder().addIds(lease)));
            add(Command.newBuilder()
                    .setTxn(replaceOldest(
                            waiters, WAITERS, put("lock/" + randomId()).setLease(lease))));
            sendAndConsume();
        }
        // Only before each full hour, because every entry reads the store while such keys exist.
        if (Duration.ofMillis(member.state().logTimeMillis()).toMinutesPart() >= 54) {
            for (int i = 0; i < 3; i++) {
                add(Command.newBuilder().setPut(put("cache/" + randomId()).setTtlMs(300_000)));
            }
        }
        member.apply(entry);
    }

    /** Every second client crashes, and leaves its session, lease, consumer and reply queue to expire. */
    private void replaceClient() {
        if (lease % 2 == 1) {
            member.apply("lease_revoke { id: %d }".formatted(lease));
            member.apply("close_session { session_id: %d incarnation: %d }"
                    .formatted(client.getSessionId(), client.getIncarnation()));
        }
        lease++;
        client = member.apply("open_session { identity: '%s' instance: 1 }".formatted(randomId()))
                .getOpenSession();
        sequence = client.getNextSequence();
        member.apply("lease_grant { id: %d ttl_ms: %d }".formatted(lease, clientMillis / 2));
        member.apply("consumer { id: %d lease: %d queue: 'jobs' prefetch: 4 }".formatted(lease, lease));
        member.apply("queue { define { name: 'replies-%d' lease: %d } }".formatted(lease, lease));
        member.apply("queue { bind { topic: 'events' queue: 'replies-%d' } }".formatted(lease));
    }

    private void sendAndConsume() {
        TxnRequest.Builder send = TxnRequest.newBuilder().setIdempotencyKey(randomId());
        send.addSuccessBuilder()
                .getSendBuilder()
                .setTopic("events")
                .setMessageId(randomId())
                .setGroup(randomId())
                .setBody(copyFromUtf8(randomId()));
        add(Command.newBuilder().setTxn(send));
        TakeRequest take = TakeRequest.newBuilder().setConsumer(lease).build();
        for (DeliveredMessage message : member.state().queues().take(take).getMessagesList()) {
            Command.Builder settle = Command.newBuilder();
            settle.getCommitBuilder()
                    .addWritesBuilder()
                    .getSettleBuilder()
                    .setToken(message.getToken())
                    .setKind(
                            switch (random.nextInt(10)) {
                                case 0 -> SettleRequest.Kind.RETRY;
                                case 1 -> SettleRequest.Kind.DEAD;
                                default -> SettleRequest.Kind.DONE;
                            });
            add(settle);
        }
    }

    private static TxnRequest.Builder replaceOldest(Deque<String> keys, int live, PutRequest.Builder put) {
        TxnRequest.Builder txn =
                TxnRequest.newBuilder().addSuccess(Operation.newBuilder().setPut(put));
        keys.add(put.getKey().toStringUtf8());
        if (keys.size() > live) {
            txn.addSuccessBuilder().getDeleteRangeBuilder().setKey(copyFromUtf8(keys.remove()));
        }
        return txn;
    }

    private void add(Command.Builder command) {
        command.getWriteIdBuilder()
                .setSessionId(client.getSessionId())
                .setIncarnation(client.getIncarnation())
                .setOldestUnanswered(sequence - entry.size())
                .setSequence(sequence++);
        entry.add(command.build());
    }

    private PutRequest.Builder put(String key) {
        return PutRequest.newBuilder().setKey(copyFromUtf8(key)).setValue(copyFromUtf8(randomId()));
    }

    private String randomId() {
        return Long.toHexString(random.nextLong() | Long.MIN_VALUE);
    }
}
