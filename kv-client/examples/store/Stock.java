package store;

import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Watch;
import io.ratiskv.client.WatchItem;
import io.ratiskv.client.WatchStream;
import io.ratiskv.client.recipes.FencedLock;
import java.time.Duration;

/** Uses a local cluster for a put, a transaction, a watch and a lock. */
public final class Stock {
    public static void main(String[] args) throws Exception {
        try (KvClient db = KvClient.builder()
                .endpoints("127.0.0.1:7101", "127.0.0.1:7102", "127.0.0.1:7103")
                .deadline(Duration.ofSeconds(30))
                .build()) {
            long revision = db.put("stock/figs", "10").revision();
            System.out.println("put: 10 figs at revision " + revision);
            sell(db);
            printChangeAfter(db, revision);
            writeReport(db);
        }
    }

    private static void sell(KvClient db) {
        int left = db.transact(tx -> {
            int stock = Integer.parseInt(tx.get("stock/figs").orElseThrow().valueText());
            tx.put("stock/figs", Integer.toString(stock - 1));
            tx.put("orders/ann", "one fig");
            return stock - 1;
        });
        System.out.println("transaction: " + left + " figs are left");
    }

    private static void printChangeAfter(KvClient db, long revision) throws InterruptedException {
        try (WatchStream watch = db.watch(Watch.prefix("stock/").from(revision + 1))) {
            while (true) {
                if (watch.poll(Duration.ofSeconds(30)).orElseThrow() instanceof WatchItem.Changes changes) {
                    for (var event : changes.events()) {
                        var entry = event.keyValue();
                        System.out.println("watch: " + entry.keyText() + " is now " + entry.valueText());
                    }
                    return;
                }
            }
        }
    }

    private static void writeReport(KvClient db) throws Exception {
        db.admin().protect(KeyRange.prefix("report/"));
        FencedLock lock = FencedLock.of(db, "locks/report", Duration.ofSeconds(30));
        lock.whileHeld(fence -> db.withFences(fence).put("report/latest", "sold one fig"));
        System.out.println("lock: wrote the report");
    }
}
