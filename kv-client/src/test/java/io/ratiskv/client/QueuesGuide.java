package io.ratiskv.client;

import io.ratiskv.client.recipes.JdbcInbox;
import java.sql.Connection;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import javax.sql.DataSource;

/** The examples of docs/develop/queues.md and docs/reference/queues.md. */
final class QueuesGuide {
    private QueuesGuide() {}

    static void story(KvClient db) {
        Queues queues = db.queues();
        queues.declare(QueueSpec.of("data_sync_queue"));

        // Service A: the data and the message, or neither.
        db.transact(tx -> {
            tx.put("users/7", "Ann");
            tx.send(Message.to("data_sync_queue").group("users/7").body("users/7"));
            return null;
        });

        // Service B: the handler's writes and the acknowledgement are one commit.
        ConsumeHandle sync = queues.consume(Consume.from("data_sync_queue"), (message, tx) -> {
            String user = tx.get(message.bodyText()).orElseThrow().valueText();
            tx.put("mirror/" + message.bodyText(), user);
        });
        sync.close();
    }

    static void failures(Queues queues) {
        Consume mails = Consume.from("mails").workers(8).noRetryOn(IllegalArgumentException.class);
        queues.consume(mails, (message, tx) -> {
            if (isRateLimited()) {
                throw new RetryLaterException(Duration.ofMinutes(1));
            }
            sendMail(message.bodyText());
        });
    }

    private static boolean isRateLimited() {
        return false;
    }

    private static void sendMail(String text) {
        System.out.println(text);
    }

    static void asynchronous(Queues queues) {
        queues.consumeAsync(
                Consume.from("orders").workers(50),
                (message, tx) ->
                        charge(message.bodyText()).thenAccept(receipt -> tx.put("receipts/" + message.id(), receipt)));
    }

    private static CompletableFuture<String> charge(String order) {
        return CompletableFuture.completedFuture(order);
    }

    static void batches(Queues queues) {
        queues.consumeBatches(Consume.from("clicks").batch(200, Duration.ofMillis(50)), (messages, tx) -> {
            for (ReceivedMessage click : messages) {
                tx.put("clicks/" + click.id(), click.bodyText());
            }
        });
    }

    static void byHand(Queues queues) throws InterruptedException {
        try (Deliveries mails = queues.take(Consume.from("mails"))) {
            Delivery mail = mails.next();
            mail.commit(tx -> tx.put("sent/" + mail.message().id(), "1")); // or done, retry, later, release, dead
        }
    }

    static void publisher(Queues queues, Flow.Subscriber<Delivery> subscriber) {
        queues.publisher(Consume.from("mails").prefetch(100)).subscribe(subscriber); // settles by delivery.async()
    }

    static void database(Queues queues, DataSource source) {
        JdbcInbox inbox = JdbcInbox.inTable("inbox");
        queues.consume(Consume.from("orders"), (message, tx) -> {
            try (Connection sql = source.getConnection()) {
                sql.setAutoCommit(false);
                if (inbox.receive(sql, message)) {
                    reserve(sql, message.bodyText());
                }
                sql.commit();
            }
        });
    }

    private static void reserve(Connection sql, String item) {
        System.out.println(sql + item);
    }

    static void request(Queues queues, Lease instance) {
        queues.defineTopic("replies", Unrouted.DISCARD);
        String inbox = "replies." + UUID.randomUUID();
        queues.declare(QueueSpec.of(inbox).withLease(instance.id()));
        queues.bind("replies", inbox, inbox);
        queues.send(Message.to("quotes").header("reply-to", inbox).header("request", "17"));
    }

    static void reply(Queues queues) {
        queues.consume(Consume.from("quotes"), (request, tx) -> {
            tx.send(Message.toTopic("replies")
                    .routingKey(request.header("reply-to").orElseThrow())
                    .header("request", request.header("request").orElseThrow())
                    .body("9.90"));
        });
    }

    static void temporary(KvClient db) {
        Lease instance = db.leases().grant(Duration.ofSeconds(30));
        String queue = "prices." + UUID.randomUUID();
        db.queues().declare(QueueSpec.of(queue).withLease(instance.id()));
        db.queues().bind("prices", queue);
    }
}
