package io.ratiskv.jepsen.contract;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.Add;
import io.ratiskv.client.Bytes;
import io.ratiskv.client.CasResult;
import io.ratiskv.client.Delete;
import io.ratiskv.client.DeleteResult;
import io.ratiskv.client.ErrorDetail;
import io.ratiskv.client.Event;
import io.ratiskv.client.KeyNotFoundException;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.LeaseNotFoundException;
import io.ratiskv.client.NotANumberException;
import io.ratiskv.client.OutOfBoundsException;
import io.ratiskv.client.OverflowException;
import io.ratiskv.client.Put;
import io.ratiskv.client.PutResult;
import io.ratiskv.client.Range;
import io.ratiskv.client.Txn;
import io.ratiskv.client.Watch;
import io.ratiskv.client.WatchItem;
import io.ratiskv.client.WatchStream;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Single keys: put, add, get, delete, expiry, compare-and-set. */
interface KeysContract extends ContractFixture {
    @Test
    default void a_key_tracks_its_create_revision_mod_revision_and_version() {
        long created = db().put(key("a"), "1").revision();
        long changed = db().put(key("a"), "2").revision();
        assertThat(changed).isEqualTo(created + 1);
        assertThat(db().get(key("a")))
                .hasValue(new KeyValue(Bytes.of(key("a")), Bytes.of("2"), created, changed, 2, 0));
        db().delete(key("a"));
        long again = db().put(key("a"), "3").revision();
        assertThat(db().get(key("a"))).hasValue(new KeyValue(Bytes.of(key("a")), Bytes.of("3"), again, again, 1, 0));
    }

    @Test
    default void a_put_returns_the_previous_entry_only_on_request() {
        Put put = Put.of(key("a"), "1").returningPrevious();
        assertThat(db().put(put).previous()).isEmpty();
        PutResult second = db().put(Put.of(key("a"), "2").returningPrevious());
        KeyValue previous = second.previous().orElseThrow();
        assertThat(previous.valueText()).isEqualTo("1");
        assertThat(previous.modRevision()).isEqualTo(second.revision() - 1);
        assertThat(db().put(key("a"), "3").previous()).isEmpty();
    }

    @Test
    default void an_add_returns_the_sum_or_rejects_its_whole_transaction() {
        Add take = Add.of(key("stock"), -2).atLeast(0);
        assertThat(db().add(key("stock"), 3).value()).isEqualTo(3);
        assertThat(db().async().add(take).join().value()).isEqualTo(1);

        OutOfBoundsException empty =
                refused(OutOfBoundsException.class, () -> db().txn(Txn.of(Put.of(key("order"), "x"), take)));
        assertThat(empty.key().utf8()).isEqualTo(key("stock"));
        assertThat(List.of(empty.current(), empty.bound())).containsExactly(1L, 0L);
        assertThat(db().get(key("order"))).isEmpty();
        refused(OverflowException.class, () -> db().add(key("stock"), Long.MAX_VALUE));
        db().put(key("stock"), "many");
        refused(NotANumberException.class, () -> db().add(take));
    }

    @Test
    default void a_key_shows_when_it_expires_and_a_watch_reports_the_expiry() throws InterruptedException {
        Instant inAnHour = Instant.now().plusSeconds(3_600);
        long written =
                db().put(Put.of(key("a"), "1").withTtl(Duration.ofHours(1))).revision();
        assertThat(db().get(key("a")).orElseThrow().expiresAt().orElseThrow())
                .isBetween(inAnHour.minusSeconds(2), inAnHour.plus(TIMEOUT));

        List<Event> events = new ArrayList<>();
        try (WatchStream changes = db().watch(Watch.key(key("a")).from(written + 1))) {
            db().put(Put.touch(Bytes.of(key("a"))).withTtl(Duration.ofMillis(50)));
            while (events.size() < 2) {
                if (changes.poll(TIMEOUT).orElseThrow() instanceof WatchItem.Changes changed) {
                    events.addAll(changed.events());
                }
            }
        }

        assertThat(events.get(0).keyValue().expiresAt()).isPresent();
        assertThat(events).extracting(Event::expired).containsExactly(false, true);
        assertThat(db().get(key("a"))).isEmpty();
    }

    @Test
    default void a_touch_keeps_the_value_and_counts_as_a_write() {
        long created = db().put(key("a"), "1").revision();
        long touched = db().put(Put.touch(Bytes.of(key("a")))).revision();
        assertThat(db().get(key("a")))
                .hasValue(new KeyValue(Bytes.of(key("a")), Bytes.of("1"), created, touched, 2, 0));
    }

    @Test
    default void keeping_the_value_or_lease_of_a_missing_key_fails_with_key_not_found() {
        Bytes missing = Bytes.of(key("missing"));
        assertThat(refused(KeyNotFoundException.class, () -> db().put(Put.touch(missing)))
                        .key())
                .isEqualTo(missing);
        assertThat(refused(
                                KeyNotFoundException.class,
                                () -> db().put(Put.of(missing, Bytes.of("1")).keepingLease()))
                        .key())
                .isEqualTo(missing);
        assertThat(db().get(missing)).isEmpty();
    }

    @Test
    default void a_lease_that_does_not_exist_is_refused() {
        refused(
                LeaseNotFoundException.class,
                () -> db().put(Put.of(key("a"), "1").withLease(7)));
        assertThat(db().get(key("a"))).isEmpty();
        assertThat(refused(LeaseNotFoundException.class, () -> db().leases().timeToLive(7, false))
                        .detail())
                .isEqualTo(ErrorDetail.of(ErrorDetail.Kind.MISSING_LEASE, "7"));
    }

    @Test
    default void binary_keys_and_empty_values_are_stored_unchanged() {
        byte[] key = Bytes.of(key("")).toArray();
        byte[] odd = Arrays.copyOf(key, key.length + 3);
        odd[key.length] = (byte) 0xff;
        odd[key.length + 2] = (byte) 0x80;
        db().put(odd, new byte[0]);
        KeyValue found = db().get(odd).orElseThrow();
        assertThat(found.key()).isEqualTo(Bytes.of(odd));
        assertThat(found.value().isEmpty()).isTrue();
        assertThat(names(db().range(Range.prefix(key)))).hasSize(1);
    }

    @Test
    default void a_delete_returns_the_count_and_the_previous_entries() {
        db().put(key("a"), "1");
        long before = db().put(key("b"), "2").revision();
        DeleteResult one = db().delete(Delete.key(key("a")).returningPrevious());
        assertThat(one.deleted()).isEqualTo(1);
        assertThat(one.revision()).isEqualTo(before + 1);
        assertThat(names(one.previous())).containsExactly("a");
        assertThat(db().get(key("a"))).isEmpty();
        DeleteResult nothing = db().delete(key("a"));
        assertThat(nothing.deleted()).isZero();
        assertThat(nothing.revision()).isEqualTo(before + 1);
    }

    @Test
    default void a_range_delete_uses_one_revision_and_excludes_the_end_key() {
        for (String name : new String[] {"a", "b", "c", "d"}) {
            db().put(key(name), name);
        }
        long before = revision();
        DeleteResult deleted =
                db().delete(Delete.of(KeyRange.between(key("a"), key("c"))).returningPrevious());
        assertThat(deleted.deleted()).isEqualTo(2);
        assertThat(deleted.revision()).isEqualTo(before + 1);
        assertThat(deleted.previous()).extracting(KeyValue::valueText).containsExactly("a", "b");
        assertThat(names(db().range(Range.prefix(prefix())))).containsExactly("c", "d");
        assertThat(db().deleteRange(KeyRange.prefix(prefix())).deleted()).isEqualTo(2);
    }

    @Test
    default void put_if_absent_writes_once_and_returns_the_existing_entry() {
        CasResult first = db().putIfAbsent(key("a"), "mine");
        CasResult second = other().putIfAbsent(key("a"), "theirs");
        assertThat(first.succeeded()).isTrue();
        assertThat(first.current()).isEmpty();
        assertThat(second.succeeded()).isFalse();
        assertThat(second.current().orElseThrow().valueText()).isEqualTo("mine");
        assertThat(second.current().orElseThrow().modRevision()).isEqualTo(first.revision());
    }

    @Test
    default void compare_and_set_writes_only_if_the_expected_revision_or_value_matches() {
        long revision = db().put(key("a"), "1").revision();
        assertThat(db().compareAndSet(key("a"), revision, "2").succeeded()).isTrue();
        CasResult late = other().compareAndSet(key("a"), revision, "late");
        assertThat(late.succeeded()).isFalse();
        assertThat(late.current().orElseThrow().valueText()).isEqualTo("2");
        assertThat(db().compareAndSet(key("a"), "2", "3").succeeded()).isTrue();
        assertThat(db().compareAndSet(key("a"), "2", "4").succeeded()).isFalse();
        assertThat(db().compareAndSet(key("missing"), "", "4").succeeded()).isFalse();
        assertThat(db().get(key("a")).orElseThrow().valueText()).isEqualTo("3");
        assertThat(db().get(key("a")).orElseThrow().version()).isEqualTo(3);
    }
}
