package io.ratiskv.jepsen.holder;

import io.ratiskv.client.Consume;
import io.ratiskv.client.Deliveries;
import io.ratiskv.client.Delivery;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvException;
import io.ratiskv.client.Outcome;
import io.ratiskv.client.ReceivedMessage;
import io.ratiskv.jepsen.wire.Identity;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/**
 * A program that receives one message at a time, works on it briefly and commits its effect. It deliberately never
 * checks whether the delivery is still valid.
 *
 * <p>Arguments: endpoints, name, queue, prefix of the effects, seed, event file. On SIGTERM it completes the call in
 * flight and exits.
 */
public final class QueueHolder {
    private static final Duration ATTEMPT_TIMEOUT = Duration.ofMillis(250);
    private static final Duration CALL_DEADLINE = Duration.ofSeconds(5);
    private static final Duration TIMEOUT = Duration.ofMillis(200);
    private static final int WORK_MAX_MILLIS = 300;
    private static final long STOP_TIMEOUT_SECONDS = 8;

    private static volatile boolean stopping;

    private QueueHolder() {}

    public static void main(String[] args) throws InterruptedException, IOException {
        Thread worker = Thread.currentThread();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            stopping = true;
            join(worker);
        }));
        Random random = new Random(Long.parseLong(args[4]));
        try (EventFile events = new EventFile(Path.of(args[5]));
                KvClient client = Identity.of(KvClient.builder())
                        .endpoints(List.of(args[0].split(",")))
                        .name(args[1])
                        .attemptTimeout(ATTEMPT_TIMEOUT)
                        .deadline(CALL_DEADLINE)
                        .build()) {
            while (!stopping) {
                try (Deliveries deliveries =
                        client.queues().take(Consume.from(args[2]).prefetch(2))) {
                    while (!stopping) {
                        Optional<Delivery> delivery = deliveries.poll(TIMEOUT);
                        if (delivery.isPresent()) {
                            work(delivery.get(), args[2], args[3], random, events);
                        }
                    }
                } catch (KvException e) {
                    // No member is responding at present.
                    TimeUnit.MILLISECONDS.sleep(WORK_MAX_MILLIS);
                }
            }
        }
    }

    private static void join(Thread thread) {
        try {
            thread.join(TimeUnit.SECONDS.toMillis(STOP_TIMEOUT_SECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void work(Delivery delivery, String queue, String effects, Random random, EventFile events)
            throws InterruptedException {
        ReceivedMessage message = delivery.message();
        events.end(
                events.begin("receive", queue),
                "ok",
                message.bodyText(),
                Long.toString(message.id()),
                Long.toString(message.token()),
                Integer.toString(message.failures()));
        TimeUnit.MILLISECONDS.sleep(random.nextInt(WORK_MAX_MILLIS));
        String key = effects + message.bodyText();
        String token = Long.toString(message.token());
        long done = events.begin("done", key, token);
        try {
            delivery.commit(tx -> tx.put(key, token));
            events.end(done, "ok");
        } catch (KvException e) {
            events.end(
                    done,
                    e.outcome() == Outcome.NOT_APPLIED ? "fail" : "info",
                    e.getClass().getSimpleName());
        }
    }
}
