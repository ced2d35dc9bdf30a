package io.ratiskv.jepsen.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.CompactResult;
import io.ratiskv.client.CompactedException;
import io.ratiskv.client.FutureRevisionException;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.Range;
import io.ratiskv.client.RangeResult;
import java.util.Iterator;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Tests reads at old revisions and the effects of compaction. */
interface HistoryContract extends ContractFixture {
    @Test
    default void reads_at_a_revision_always_return_the_same_result() {
        db().put(key("a"), "1");
        long first = db().put(key("b"), "1").revision();
        db().put(key("a"), "2");
        db().delete(key("b"));
        long last = db().put(key("c"), "1").revision();
        RangeResult then = db().range(Range.prefix(prefix()).atRevision(first));
        assertThat(then.revision()).isEqualTo(first);
        assertThat(names(then)).containsExactly("a", "b");
        assertThat(then.entries()).extracting(KeyValue::valueText).containsExactly("1", "1");
        assertThat(names(db().range(Range.prefix(prefix()).atRevision(first + 1))))
                .containsExactly("a", "b");
        assertThat(names(db().range(Range.prefix(prefix()).atRevision(last - 1))))
                .containsExactly("a");
        assertThat(db().range(Range.key(key("a")).atRevision(last))
                        .entries()
                        .get(0)
                        .valueText())
                .isEqualTo("2");
        assertThat(db().range(Range.prefix(prefix()).atRevision(first).withCountOnly())
                        .count())
                .hasValue(2);
    }

    @Test
    default void a_future_revision_is_rejected_with_the_newest_revision() {
        long now = db().put(key("a"), "1").revision();
        Range tomorrow = Range.key(key("a")).atRevision(now + 1_000);
        assertThat(refused(FutureRevisionException.class, () -> db().range(tomorrow))
                        .newestRevision())
                .isEqualTo(now);
        assertThat(refused(FutureRevisionException.class, () -> operator().compact(now + 1_000))
                        .newestRevision())
                .isEqualTo(now + 1);
    }

    @Test
    default void compaction_keeps_current_data_and_rejects_older_revisions_with_the_oldest_available_revision() {
        long first = db().put(key("a"), "1").revision();
        db().put(key("b"), "1");
        db().delete(key("b"));
        long last = db().put(key("a"), "2").revision();
        CompactResult compacted = operator().compact(last);
        assertThat(compacted.compactRevision()).isEqualTo(last);
        assertThat(names(db().range(Range.prefix(prefix()).atRevision(last))))
                .as("the compacted revision itself can be read")
                .containsExactly("a");
        assertThat(db().get(key("a")).orElseThrow().version()).isEqualTo(2);
        Range old = Range.key(key("a")).atRevision(first);
        assertThat(refused(CompactedException.class, () -> db().range(old)).oldestRevision())
                .isEqualTo(last);
        assertThat(refused(CompactedException.class, () -> operator().compact(first))
                        .oldestRevision())
                .isEqualTo(last);
    }

    @Test
    default void paging_fails_when_its_revision_is_compacted() {
        fill(1_500, 1);
        Iterator<RangeResult> pages = db().pages(Range.prefix(prefix()));
        RangeResult first = pages.next();
        long now = other().put(key("later"), "1").revision();
        operator().compact(now);
        // A member that has not applied it yet may still serve the read, which is correct.
        await().until(() -> cluster().members().stream()
                .allMatch(member -> db().admin().status(member.endpoint()).compactRevision() >= now));
        CompactedException lost = refused(
                CompactedException.class,
                () -> pages.forEachRemaining(page -> assertThat(page.revision()).isEqualTo(first.revision())));
        assertThat(lost.oldestRevision()).isEqualTo(now);
    }

    @Test
    default void a_transaction_is_retried_if_its_snapshot_is_compacted_before_a_read_or_the_commit() {
        db().put(key("a"), "1");
        for (boolean readsOn : new boolean[] {true, false}) {
            AtomicInteger attempts = new AtomicInteger();
            db().transact(tx -> {
                tx.get(key("a"));
                if (attempts.incrementAndGet() == 1) {
                    operator().compact(other().put(key("b"), "1").revision());
                }
                if (readsOn) {
                    tx.get(key("c"));
                }
                tx.put(key("d"), "reads on " + readsOn);
                return 0;
            });
            assertThat(attempts).hasValue(2);
            assertThat(db().get(key("d")).orElseThrow().valueText()).isEqualTo("reads on " + readsOn);
        }
    }
}
