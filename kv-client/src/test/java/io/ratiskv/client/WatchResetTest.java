package io.ratiskv.client;

import static io.ratiskv.client.WatchItems.begun;
import static io.ratiskv.client.WatchItems.next;
import static io.ratiskv.client.WatchItems.texts;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.fake.FakeMember;
import io.ratiskv.client.fake.FakeMember.Action;
import io.ratiskv.client.fake.FakeWatches.Fate;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.WatchResponse;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** What a watch delivers when its next changes were compacted away. */
class WatchResetTest extends TwoMembers {
    @Test
    void a_watch_behind_compaction_gets_a_reset_with_the_current_and_the_removed_keys() throws InterruptedException {
        try (WatchStream watch = db.watch(Watch.prefix("k").resettingWhenCompacted())) {
            begun(watch);
            for (int i = 0; i < 5; i++) {
                db.put("k" + i, "v");
            }
            next(watch, 5);
            miss(() -> {
                db.delete("k1");
                db.put("k0", "new");
                db.put("k9", "v");
                db.admin().compact(store.revision());
            });
            long at = store.revision();
            assertThat(texts(next(watch, 2)))
                    .containsExactly("reset " + at + "[k0, k2, k3]…", "reset " + at + "[k4, k9]-[k1]true");
            assertThat(watch.revision()).isEqualTo(at);
            db.delete("k9");
            assertThat(texts(next(watch, 1))).containsExactly((at + 1) + ":[k9-]");
        }
    }

    /** Keeps the changes that {@code action} makes from all watches. */
    private void miss(Runnable action) {
        List<FakeMember> members = List.of(one, two);
        members.forEach(member ->
                member.script(request -> request.hasWatch() ? Action.error(ErrorCode.NO_LEADER) : Action.SERVE));
        members.forEach(FakeMember::breakConnections);
        await().until(() -> one.watches().open() + two.watches().open() == 0);
        action.run();
        members.forEach(member -> member.script(request -> Action.SERVE));
    }

    @Test
    void an_interrupted_reset_restarts_and_is_never_followed_by_older_events() throws InterruptedException {
        try (WatchStream watch = db.watch(Watch.prefix("k").resettingWhenCompacted())) {
            begun(watch);
            for (int i = 0; i < 8; i++) {
                db.put("k" + i, "v");
            }
            next(watch, 8);
            AtomicInteger parts = new AtomicInteger();
            for (FakeMember member : List.of(one, two)) {
                member.watches().script(frame -> {
                    boolean part = frame.getKind() == WatchResponse.Kind.RESET
                            || frame.getKind() == WatchResponse.Kind.SNAPSHOT;
                    if (part && parts.getAndIncrement() == 1) {
                        // From here on both members deliver every single change again.
                        one.watches().lagsBehindCompaction();
                        two.watches().lagsBehindCompaction();
                        db.delete("k0");
                        return Fate.CUT;
                    }
                    return Fate.SEND;
                });
            }
            miss(() -> {
                db.delete("k1");
                db.put("k0", "new");
                db.admin().compact(store.revision());
            });
            long at = store.revision();
            List<WatchItem> items = next(watch, 3);
            db.put("k3", "x");
            items.addAll(next(watch, 1));

            assertThat(texts(items))
                    .containsExactly(
                            "reset " + at + "[k0, k2, k3]…",
                            "reset " + (at + 1) + "[k2, k3, k4]…",
                            "reset " + (at + 1) + "[k5, k6, k7]-[k0, k1]true",
                            (at + 2) + ":[k3=x]");
        }
    }

    @Test
    void a_watch_without_resets_fails_with_a_compacted_exception() throws InterruptedException {
        long first = db.put("a", "1").revision();
        db.put("a", "2");
        db.admin().compact(store.revision());
        try (WatchStream watch = db.watch(Watch.key("a").from(first))) {
            assertThatThrownBy(watch::next)
                    .hasMessageContaining("resettingWhenCompacted()")
                    .isInstanceOfSatisfying(
                            CompactedException.class,
                            e -> assertThat(e.oldestRevision()).isEqualTo(store.compacted()));
            assertThatThrownBy(watch::next).isInstanceOf(ClientClosedException.class);
        }
    }

    @Test
    void only_a_watch_that_asks_for_resets_gets_them() throws InterruptedException {
        long first = db.put("a", "1").revision();
        db.put("a", "2");
        db.admin().compact(store.revision());
        Watch key = Watch.key("a");

        try (WatchStream bookmark = db.watch(key.resettingWhenCompacted().from(first))) {
            assertThat(next(bookmark, 1)).singleElement().isInstanceOf(WatchItem.Reset.class);
        }
        assertThat(List.of(
                        key,
                        key.fromSnapshot().from(first),
                        key.failingWhenCompacted().fromSnapshot()))
                .noneMatch(Watch::resets);
        assertThat(key.fromSnapshot().resets()).isTrue();
    }
}
