package io.ratiskv.jepsen.workload;

import io.ratiskv.client.Delivery;
import io.ratiskv.client.KvException;
import io.ratiskv.client.Range;
import io.ratiskv.client.ReceivedMessage;
import io.ratiskv.jepsen.history.QueueMessage;
import io.ratiskv.jepsen.history.QueueRequest;
import io.ratiskv.jepsen.history.QueueRequest.Commit;
import io.ratiskv.jepsen.history.QueueResponse;
import io.ratiskv.jepsen.history.QueueResponse.Data;
import io.ratiskv.jepsen.history.QueueSettlement;
import io.ratiskv.jepsen.history.QueueSettlement.Kind;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/** Processes one consumer's messages and records the calls. Not thread-safe. */
final class QueueWork {
    /** A consumer that works for longer loses the message. */
    static final Duration HANDLER_TIME = Duration.ofSeconds(3);

    private static final int READ_EVERY = 8;
    private static final int WORK_MAX_MILLIS = 20;
    private static final int LONG_WORK_EVERY = 8;
    private static final int LONG_WORK_MILLIS = 700;
    private static final int RETRY_MAX_MILLIS = 2_000;

    private final QueueWorkload workload;
    private final RecordedWorkload<QueueRequest, QueueResponse>.Session session;
    private final String queue;

    QueueWork(QueueWorkload workload, RecordedWorkload<QueueRequest, QueueResponse>.Session session, String queue) {
        this.workload = workload;
        this.session = session;
        this.queue = queue;
    }

    /** What a consumer does with a message. */
    enum Deed {
        COMMIT(0),
        /** Works for longer than it may, and commits all the same. */
        TOO_LATE(2),
        EXTEND(3),
        RETRY(4),
        RELEASE(3),
        DEAD(2);

        private final int inHundred;

        /** @param inHundred how many of a hundred messages this happens to; the others are committed */
        Deed(int inHundred) {
            this.inHundred = inHundred;
        }
    }

    /** @param calm nothing goes wrong but what has to */
    Deed next(ReceivedMessage message, boolean calm) {
        if (isLetter()) {
            return Deed.COMMIT;
        }
        if (message.bodyText().endsWith(QueueWorkload.POISON)) {
            return Deed.RETRY;
        }
        int dice = calm ? 100 : session.random().nextInt(100);
        for (Deed deed : Deed.values()) {
            dice -= deed.inHundred;
            if (dice < 0) {
                return deed;
            }
        }
        return Deed.COMMIT;
    }

    private boolean isLetter() {
        return queue.endsWith(QueueConsumers.DEAD_SUFFIX);
    }

    void receive(ReceivedMessage message) {
        Data data = session.random().nextInt(READ_EVERY) == 0 ? data(message) : Data.UNREAD;
        session.call(
                "receive",
                new QueueRequest.Receive(queue),
                () -> new QueueResponse.Received(
                        message.bodyText(),
                        message.id(),
                        message.token(),
                        message.failures(),
                        data,
                        isLetter() ? message.reason() : ""));
    }

    /** Identifies the delivery, so that a reader of the dead-letter queue knows which one failed. */
    static String reason(ReceivedMessage message) {
        return QueueSettlement.REASON + message.token();
    }

    /** A read at the message's revision, on any member, must see the data committed with it. */
    private Data data(ReceivedMessage message) {
        String key = message.header(QueueCommit.WITH).orElse("");
        if (key.isEmpty()) {
            return Data.UNREAD;
        }
        try {
            return session.anyPinned()
                            .range(Range.key(key).atRevision(message.revision()))
                            .entries()
                            .isEmpty()
                    ? Data.MISSING
                    : Data.THERE;
        } catch (KvException e) {
            return Data.UNREAD;
        }
    }

    /**
     * Simulates work.
     *
     * @throws InterruptedException if the delivery was withdrawn, in which case no further work starts
     */
    void rest(Deed deed, boolean calm) throws InterruptedException {
        Random random = session.random();
        long millis = deed == Deed.TOO_LATE
                ? HANDLER_TIME.toMillis() + random.nextInt(LONG_WORK_MILLIS)
                : !calm && random.nextInt(LONG_WORK_EVERY) == 0
                        ? random.nextInt(LONG_WORK_MILLIS)
                        : random.nextInt(WORK_MAX_MILLIS);
        TimeUnit.MILLISECONDS.sleep(millis);
    }

    /** Receives, works and settles. */
    void on(Delivery delivery, boolean calm) throws InterruptedException {
        ReceivedMessage message = delivery.message();
        receive(message);
        Deed deed = next(message, calm);
        rest(deed, calm);
        switch (deed) {
            case COMMIT, TOO_LATE -> commit(delivery);
            case EXTEND -> {
                Duration time = HANDLER_TIME.multipliedBy(2);
                settle(message, Kind.EXTEND, 0, () -> delivery.extend(time));
                commit(delivery);
            }
            case RETRY -> {
                long millis = session.random().nextInt(RETRY_MAX_MILLIS);
                settle(message, Kind.RETRY, millis, () -> delivery.retry(Duration.ofMillis(millis), reason(message)));
            }
            case RELEASE -> settle(message, Kind.RELEASE, 0, delivery::release);
            case DEAD -> settle(message, Kind.DEAD, 0, () -> delivery.dead(reason(message)));
        }
    }

    /** The message is done: one effect, and now and then a further message. */
    Commit done(ReceivedMessage message) {
        String name = message.bodyText();
        boolean leadsOn = queue.equals(workload.queue(0)) && session.random().nextInt(3) == 0;
        return new Commit(
                workload.setup.prefix() + (isLetter() ? "letter/" : "effect/") + name,
                leadsOn ? List.of(QueueMessage.of(name + "/" + message.token(), workload.queue(2))) : List.of(),
                new QueueSettlement(message.token(), Kind.DONE, 0));
    }

    private void commit(Delivery delivery) {
        Commit commit = done(delivery.message());
        session.call("settle", commit, () -> {
            delivery.commit(tx -> QueueCommit.write(commit, tx));
            return new QueueResponse.Done();
        });
    }

    private void settle(ReceivedMessage message, Kind kind, long delayMillis, Runnable call) {
        session.call("settle", alone(message.token(), kind, delayMillis), () -> {
            call.run();
            return new QueueResponse.Done();
        });
    }

    private static Commit alone(long token, Kind kind, long delayMillis) {
        return new Commit("", List.of(), new QueueSettlement(token, kind, delayMillis));
    }

    /** The client does this by itself, and does not report how it ended. */
    void leaves(Commit commit, String how) {
        workload.recorder()
                .begin(workload.recorder().newProcess(), "settle", commit)
                .unknown(how);
    }

    /** The client releases the message. */
    void givesBack(long token) {
        leaves(alone(token, Kind.RELEASE, 0), "the consumer closes");
    }

    void declaresDead(long token) {
        leaves(alone(token, Kind.DEAD, 0), "the client commits");
    }

    /** The client has the message fail. */
    void fails(long token) {
        leaves(alone(token, Kind.RETRY, 0), "the handler throws");
    }
}
