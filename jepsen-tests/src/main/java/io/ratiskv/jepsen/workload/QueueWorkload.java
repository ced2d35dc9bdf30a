package io.ratiskv.jepsen.workload;

import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.QueueInfo;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.Range;
import io.ratiskv.jepsen.checker.QueueChecks;
import io.ratiskv.jepsen.checker.Verdict;
import io.ratiskv.jepsen.history.Call;
import io.ratiskv.jepsen.history.EdnForm;
import io.ratiskv.jepsen.history.MergedHistory;
import io.ratiskv.jepsen.history.QueueForm;
import io.ratiskv.jepsen.history.QueueMessage;
import io.ratiskv.jepsen.history.QueueRequest;
import io.ratiskv.jepsen.history.QueueRequest.Commit;
import io.ratiskv.jepsen.history.QueueResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * Commits data together with messages about it. Messages may have a group, a delay, a priority, a short TTL or a
 * previously used ID. {@link QueueConsumers} process them. At the end all queues are drained, and every message must be
 * accounted for.
 */
final class QueueWorkload extends RecordedWorkload<QueueRequest, QueueResponse> {
    /** A message with this name makes every handler fail. */
    static final String POISON = "!";

    /** Each thread rests so long after a call: what it sends has to be worked on, too. */
    private static final long REST_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** In a healthy cluster, the queues shrink within this time, because no message is delayed for so long. */
    private static final Duration STALL_MAX = Duration.ofSeconds(40);

    /** Senders wait for consumers while a queue has more. */
    private static final int WAITING_MAX = 100;

    private static final int GROUPS = 12;
    private static final int LOOK_EVERY = 20;
    private static final int POISON_EVERY = 100;
    private static final int TOPIC_EVERY = 8;

    private final AtomicLong nextCommit = new AtomicLong();
    private final AtomicLong lastWithId = new AtomicLong();
    private final List<QueueSpec> queues;
    private final QueueConsumers consumers;
    private final QueueLiveness liveness;
    private final List<Verdict> livenessVerdicts = new ArrayList<>();
    private volatile boolean isBehind;

    QueueWorkload(String name, WorkloadSetup setup) {
        super(name, setup);
        String prefix = setup.prefix();
        queues = List.of(
                QueueSpec.of(prefix + "work")
                        .messagesMax(3_000)
                        .failuresMax(4)
                        .handlerTime(QueueWork.HANDLER_TIME)
                        .holdingGroups(false),
                QueueSpec.of(prefix + "small").messagesMax(15).failuresMax(3).holdingGroups(false),
                QueueSpec.of(prefix + "audit").messagesMax(5_000).failuresMax(5).holdingGroups(false));
        consumers = new QueueConsumers(this, queues);
        // Outside the workload's prefix, because the history must explain every key below that.
        liveness = new QueueLiveness(
                setup.clients().get(0), prefix.substring(0, prefix.length() - 1) + "-live/", Duration.ofSeconds(60));
    }

    String queue(int number) {
        return queues.get(number).name();
    }

    @Override
    void step(Session session) {
        if (!consumers.isReady()) {
            LockSupport.parkNanos(REST_NANOS);
            return;
        }
        if (isBehind || session.random().nextInt(LOOK_EVERY) == 0) {
            isBehind = length(session, queue(0)).orElse(0) > WAITING_MAX;
            length(session, queue(1));
        } else if (session.random().nextInt(TOPIC_EVERY) == 0) {
            liveness.send(session.random());
        } else {
            send(session);
        }
        LockSupport.parkNanos(REST_NANOS);
    }

    private void send(Session session) {
        long number = nextCommit.incrementAndGet();
        List<QueueMessage> messages = messages(number, session.random());
        boolean isAlone = messages.size() == 1 && session.random().nextInt(10) == 0;
        Commit commit = new Commit(isAlone ? "" : setup.prefix() + "data/" + number, messages, null);
        KvClient client = session.client();
        session.call("send", commit, () -> {
            if (isAlone) {
                client.queues().send(QueueCommit.message(messages.get(0), ""));
            } else {
                client.transact(tx -> {
                    QueueCommit.write(commit, tx);
                    return true;
                });
            }
            return new QueueResponse.Done();
        });
    }

    private List<QueueMessage> messages(long number, Random random) {
        if (random.nextInt(4) == 0) {
            return List.of(QueueMessage.of(Long.toString(number), queue(1))
                    .priority(random.nextInt(10))
                    .timeToLive(random.nextInt(4) == 0 ? 200 + random.nextInt(2_000) : 0));
        }
        List<QueueMessage> messages = new ArrayList<>();
        for (int i = random.nextInt(3); i >= 0; i--) {
            String poison = random.nextInt(POISON_EVERY) == 0 ? POISON : "";
            QueueMessage message = QueueMessage.of(number + "." + i + poison, queue(0));
            if (random.nextInt(4) > 0) {
                message = message.group("g" + random.nextInt(GROUPS));
            }
            if (random.nextInt(10) == 0) {
                message = message.delay(50 + random.nextInt(1_500));
            }
            messages.add(message);
        }
        int dice = random.nextInt(10);
        if (dice < 2) {
            messages.set(0, messages.get(0).messageId("id-" + number));
            lastWithId.set(number);
        } else if (dice == 2) {
            // Resend an ID, like a service that does not know whether its earlier send succeeded.
            messages.set(0, messages.get(0).messageId("id-" + lastWithId.get()));
        }
        return messages;
    }

    /** Empty: not known. */
    private OptionalLong length(Session session, String queue) {
        Ended<QueueResponse> ended = session.call(
                "look",
                new QueueRequest.Length(queue),
                () -> session.client()
                        .queues()
                        .find(queue)
                        .map(QueueInfo::messages)
                        .map(QueueResponse.Messages::new)
                        .orElse(null));
        return ended.output() instanceof QueueResponse.Messages messages
                ? OptionalLong.of(messages.count())
                : OptionalLong.empty();
    }

    @Override
    void readFinally(Session session) {
        consumers.calm();
        livenessVerdicts.add(liveness.finish());
        long fewest = Long.MAX_VALUE;
        long progressNanos = System.nanoTime();
        while (fewest > 0 && System.nanoTime() - progressNanos < STALL_MAX.toNanos()) {
            long left = left(session);
            if (left < fewest) {
                fewest = left;
                progressNanos = System.nanoTime();
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(500));
        }
        consumers.stop();
        left(session);
        session.call("look", new QueueRequest.ReadAll(), () -> {
            try (var found = session.client().scan(Range.prefix(setup.prefix()))) {
                return new QueueResponse.State(found.map(QueueWorkload::key).toList());
            }
        });
    }

    private static QueueResponse.Key key(KeyValue entry) {
        return new QueueResponse.Key(
                entry.keyText(), entry.version(), entry.modRevision(), Long.parseLong(entry.valueText()));
    }

    /** Asks for the length of every queue, and adds them up. */
    private long left(Session session) {
        return queues.stream()
                .flatMap(queue -> Stream.of(queue.name(), queue.name() + QueueConsumers.DEAD_SUFFIX))
                .mapToLong(queue -> length(session, queue).orElse(Integer.MAX_VALUE))
                .sum();
    }

    @Override
    List<Call<QueueRequest, QueueResponse>> calls() {
        consumers.stop();
        return MergedHistory.of(List.of(super.calls(), consumers.callsOfProcess()));
    }

    @Override
    public void abandon() {
        consumers.stop();
    }

    boolean isCalm() {
        return consumers.isCalm();
    }

    boolean isOver() {
        return consumers.isOver();
    }

    @Override
    EdnForm<QueueRequest, QueueResponse> form() {
        return new QueueForm();
    }

    @Override
    List<Verdict> verdicts(List<Call<QueueRequest, QueueResponse>> calls) {
        return Stream.concat(QueueChecks.verdicts(calls, setup.clockRateMax()).stream(), livenessVerdicts.stream())
                .toList();
    }
}
