package io.ratiskv.client;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Flow;

/** The examples of docs/develop/watches.md, and those on watches in docs/reference/client.md. */
final class WatchesGuide {
    private WatchesGuide() {}

    static void iterator(KvClient db) throws InterruptedException {
        try (WatchStream changes = db.watch(Watch.prefix("conf/").withPrevious())) {
            while (true) {
                WatchItem item = changes.next();
                if (item instanceof WatchItem.Changes changed) {
                    changed.events().forEach(event -> System.out.println(event.type() + " " + event.key()));
                }
            }
        }
    }

    static void callback(KvClient db) {
        WatchHandle watch = db.watch(Watch.key("flag"), new WatchListener() {
            @Override
            public void told(WatchItem item) {
                System.out.println(db.get("flag"));
            }

            @Override
            public void ended(Optional<Throwable> reason) {
                reason.ifPresent(Throwable::printStackTrace);
            }
        });
        watch.close();
    }

    static void publisher(KvClient db, Flow.Subscriber<WatchItem> subscriber) {
        db.publish(Watch.prefix("jobs/").coalescing()).subscribe(subscriber);
    }

    static void follower(KvClient db) throws InterruptedException {
        Map<Bytes, Bytes> state = new HashMap<>();
        long stateRevision = 0;
        try (WatchStream changes = db.watch(Watch.prefix("conf/").fromSnapshot())) {
            while (true) {
                WatchItem item = changes.next();
                if (item instanceof WatchItem.Snapshot || item instanceof WatchItem.Reset) {
                    if (item.revision() != stateRevision) {
                        state.clear();
                        stateRevision = item.revision();
                    }
                    (item instanceof WatchItem.Snapshot snapshot
                                    ? snapshot.entries()
                                    : ((WatchItem.Reset) item).entries())
                            .forEach(entry -> state.put(entry.key(), entry.value()));
                } else if (item instanceof WatchItem.Changes changed) {
                    changed.events().forEach(event -> {
                        if (event.isPut()) {
                            state.put(event.key(), event.keyValue().value());
                        } else {
                            state.remove(event.key());
                        }
                    });
                }
            }
        }
    }

    static void resume(KvClient db, long bookmark) throws InterruptedException {
        try (WatchStream changes = db.watch(Watch.prefix("orders/").from(bookmark + 1))) {
            WatchItem item = changes.next();
            System.out.println(item + "; next time from " + (changes.revision() + 1));
        }
    }

    static WatchStream resumeCopy(KvClient db, long bookmark) {
        WatchStream changes = db.watch(Watch.prefix("conf/").from(bookmark + 1).resettingWhenCompacted());
        return changes;
    }
}
