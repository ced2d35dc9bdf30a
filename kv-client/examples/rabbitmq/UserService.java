import io.ratiskv.client.Consume;
import io.ratiskv.client.ConsumeHandle;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Message;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.Range;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/**
 * Updates users, and sends each update to data_sync_queue in the same commit. The other service replies through
 * sync_replies, and each reply is recorded exactly once.
 *
 * <p>Arguments: member addresses, duration in seconds, updates per second.
 */
@NullMarked
@SuppressWarnings("DefaultPackage") // a single-file program
public final class UserService {
    public static void main(String[] arguments) throws InterruptedException {
        long endNanos = System.nanoTime()
                + Duration.ofSeconds(Long.parseLong(arguments[1])).toNanos();
        long pauseMillis = 1_000 / Long.parseLong(arguments[2]);
        try (KvClient db = KvClient.builder()
                .endpoints(arguments[0].split(","))
                .deadline(Duration.ofMinutes(1))
                .build()) {
            db.queues().define(QueueSpec.of("data_sync_queue"));
            db.queues().define(QueueSpec.of("sync_replies"));
            try (ConsumeHandle replies = db.queues().consume(Consume.from("sync_replies"), (reply, tx) -> {
                String key = "answered/" + reply.bodyText();
                long before = tx.get(key)
                        .map(count -> Long.parseLong(count.valueText()))
                        .orElse(0L);
                tx.put(key, Long.toString(before + 1));
            })) {
                long users = 0;
                while (System.nanoTime() < endNanos) {
                    String user = "users/" + ++users;
                    db.transact(tx -> {
                        tx.put(user, "Ann");
                        tx.send(Message.to("data_sync_queue").group(user).body(user));
                        return user;
                    });
                    Thread.sleep(pauseMillis);
                }
                System.out.println(users + " users updated; waiting for the answers");
                while (count(db, "answered/") < users) {
                    Thread.sleep(500);
                }
                long twice = db.range(Range.prefix("answered/")).entries().stream()
                        .filter(count -> !count.valueText().equals("1"))
                        .count();
                System.out.println(users + " answered, " + twice + " of them more than once");
                if (twice > 0) {
                    System.exit(1);
                }
            }
        }
    }

    private static long count(KvClient db, String prefix) {
        return db.range(Range.of(KeyRange.prefix(prefix)).withCountOnly())
                .count()
                .orElse(0);
    }
}
