package io.ratiskv.client;

import static io.ratiskv.client.TestClients.retrying;
import static io.ratiskv.client.TestClients.stepped;
import static io.ratiskv.client.TestClients.untimed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.client.fake.FakeMember;
import io.ratiskv.client.fake.FakeStore;
import io.ratiskv.client.internal.local.Cursor;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.RangeResponse;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Request.BodyCase;
import io.ratiskv.protocol.Response;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The operations of a client against a healthy cluster. */
class KvClientTest {
    private final FakeStore store = new FakeStore();
    private final FakeMember member = FakeMember.start(store);
    private final KvClient db = untimed(member).build();

    @AfterEach
    void close() {
        db.close();
        member.close();
    }

    @Test
    void a_key_that_was_put_can_be_read_and_deleted() {
        long revision = db.put("a", "1").revision();

        assertThat(db.get("a")).hasValueSatisfying(found -> {
            assertThat(found.valueText()).isEqualTo("1");
            assertThat(found.modRevision()).isEqualTo(revision);
            assertThat(found.version()).isEqualTo(1);
        });
        assertThat(db.delete("a").deleted()).isEqualTo(1);
        assertThat(db.get("a")).isEmpty();
    }

    @Test
    void a_put_returns_the_previous_value_on_request_and_a_touch_requires_an_existing_key() {
        db.put("a", "1");

        assertThat(db.put(Put.of("a", "2").returningPrevious()).previous())
                .hasValueSatisfying(previous -> assertThat(previous.valueText()).isEqualTo("1"));
        assertThat(db.put(Put.touch(Bytes.of("a"))).previous()).isEmpty();
        assertThat(db.get("a")).hasValueSatisfying(found -> {
            assertThat(found.valueText()).isEqualTo("2");
            assertThat(found.version()).isEqualTo(3);
        });
        assertThatThrownBy(() -> db.put(Put.touch(Bytes.of("none"))))
                .isInstanceOfSatisfying(
                        KeyNotFoundException.class, e -> assertThat(e.key()).isEqualTo(Bytes.of("none")));
    }

    @Test
    void a_time_to_live_must_be_in_range_and_excludes_a_lease() {
        Put put = Put.of("a", "1");
        List<Runnable> invalid = List.of(
                () -> db.put(put.withTtl(Duration.ofNanos(999_999))),
                () -> db.put(put.withTtl(Put.TTL_MAX.plusNanos(1))),
                () -> db.put(put.withLease(7).withTtl(Put.TTL_MAX)),
                () -> db.put(put.withTtl(Put.TTL_MAX).keepingLease()),
                () -> db.add(Add.of("a", 1).withTtl(Duration.ofSeconds(Long.MAX_VALUE))),
                () -> db.add(Add.of("a", 1).atLeast(1).atMost(0)));

        invalid.forEach(call -> assertThatThrownBy(call::run).isInstanceOf(InvalidArgumentException.class));
        db.put(put.withTtl(Duration.ofNanos(1_000_001)).returningPrevious());
        assertThat(member.seen(Request.BodyCase.PUT))
                .extracting(request -> request.getPut().getTtlMs())
                .containsExactly(2L);
    }

    @Test
    void a_refusal_that_arrives_after_the_write_was_repeated_is_not_an_unknown_outcome() {
        FakeMember.Action refuse = FakeMember.Action.error(ErrorCode.UNSUPPORTED_COMMAND);
        member.next(Request.BodyCase.TXN, FakeMember.Action.LOSE_REQUEST, (slow, repeated, out) -> {
            slow.script(request ->
                    request.hasTxn() ? refuse : FakeMember.Action.SERVE); // A pause causes further repetitions.
            refuse.run(slow, slow.seen(Request.BodyCase.TXN).get(0), out);
            refuse.run(slow, repeated, out);
        });

        try (KvClient repeating = stepped(retrying(member))) {
            assertThatThrownBy(() -> repeating.add("a", 1)).isInstanceOf(ProtocolMismatchException.class);
        }
    }

    @Test
    void compare_and_set_checks_revision_value_or_absence() {
        CasResult made = db.putIfAbsent("a", "1");
        assertThat(made.succeeded()).isTrue();
        CasResult again = db.putIfAbsent("a", "2");
        assertThat(again.succeeded()).isFalse();
        assertThat(again.current())
                .hasValueSatisfying(found -> assertThat(found.valueText()).isEqualTo("1"));
        assertThat(db.compareAndSet("a", made.revision(), "3").succeeded()).isTrue();
        assertThat(db.compareAndSet("a", made.revision(), "4").succeeded()).isFalse();
        assertThat(db.compareAndSet("a", "3", "5").succeeded()).isTrue();
        assertThat(db.compareAndSet("none", "3", "5").current()).isEmpty();
    }

    @Test
    void a_transaction_and_its_nested_transactions_run_the_branch_that_their_compares_select() {
        db.put("a", "1");

        TxnResult result = db.txn(Txn.when(Compare.value("a").equalTo("1"), Compare.absent("b"))
                .then(
                        Put.of("b", "2"),
                        Range.prefix("b"),
                        Txn.when(Compare.exists("zzz"))
                                .otherwise(Delete.key("a").returningPrevious()))
                .otherwise(Put.of("c", "3")));

        assertThat(result.succeeded()).isTrue();
        assertThat(result.get(1))
                .hasValueSatisfying(found -> assertThat(found.valueText()).isEqualTo("2"));
        assertThat(result.txn(2).succeeded()).isFalse();
        assertThat(result.txn(2).delete(0).previous()).hasSize(1);
        assertThat(db.get("c")).isEmpty();
    }

    @Test
    void ranges_select_by_prefix_interval_or_start_key_and_support_limit_and_count() {
        for (String key : List.of("a/1", "a/2", "a/3", "b/1", "c")) {
            db.put(key, key);
        }
        assertThat(keys(db.range(Range.prefix("a/")))).containsExactly("a/1", "a/2", "a/3");
        assertThat(keys(db.range(Range.between("a/2", "b/2")))).containsExactly("a/2", "a/3", "b/1");
        assertThat(keys(db.range(Range.all().atOrAbove("b")))).containsExactly("b/1", "c");
        assertThat(db.range(Range.all()).entries()).hasSize(5);
        assertThat(db.range(Range.prefix("a/").withCountOnly()).count()).hasValue(3);

        RangeResult first = db.range(Range.prefix("a/").limit(2));
        assertThat(first.more()).isTrue();
        assertThat(keys(db.range(Range.prefix("a/").after(first)))).containsExactly("a/3");
        Range one = Range.all().limit(2);
        assertThat(keys(db.range(one.after(db.range(one))))).containsExactly("a/3", "b/1");
        assertThat(db.deleteRange(KeyRange.prefix("a/")).deleted()).isEqualTo(3);
    }

    @Test
    void a_scan_reads_page_after_page_at_one_revision() {
        for (int i = 0; i < 700; i++) {
            db.put("k" + String.format("%04d", i), "v");
        }
        var pages = db.pages(Range.prefix("k"));
        List<RangeResult> seen = new ArrayList<>(List.of(pages.next()));
        db.deleteRange(KeyRange.prefix("k"));
        pages.forEachRemaining(seen::add);

        assertThat(seen).hasSizeGreaterThan(2);
        assertThat(seen.stream().mapToInt(page -> page.entries().size()).sum()).isEqualTo(700);
        assertThat(seen.stream().map(RangeResult::revision).distinct()).hasSize(1);
        assertThat(db.scan(Range.prefix("k").limit(3))).isEmpty();
    }

    @Test
    void a_descending_scan_reads_page_after_page() {
        List<String> keys = new ArrayList<>();
        db.transact(tx -> {
            for (int i = 299; i >= 0; i--) {
                keys.add("k" + (1_000 + i));
                tx.put("k" + (1_000 + i), "v");
            }
            return 0;
        });
        Range newest = Range.prefix("k").descending();

        assertThat(db.scan(newest).map(KeyValue::keyText)).containsExactlyElementsOf(keys);
        assertThat(db.scan(newest.limit(200)).map(KeyValue::keyText)).containsExactlyElementsOf(keys.subList(0, 200));
        assertThat(member.seen(BodyCase.RANGE)).hasSize(4);
    }

    @Test
    void a_cursor_continues_in_either_direction_after_compaction() {
        TypedKv<String, String> view = db.view(Codec.TEXT, Codec.TEXT);
        List.of("a", "k/1", "k/2", "k/3", "z").forEach(key -> view.put(key, key));
        Range up = Range.prefix("k/").limit(2);
        Range down = up.descending();
        Page<String> oldest = view.page(up.afterCursor(null)).map(TypedKv.Entry::key);
        Page<String> newest = view.page(down.afterCursor("")).map(TypedKv.Entry::key);
        db.admin().compact(view.put("z", "later"));

        assertThat(oldest.items()).containsExactly("k/1", "k/2");
        assertThat(newest.items()).containsExactly("k/3", "k/2");
        assertThat(view.page(up.afterCursor(oldest.nextCursor().orElseThrow())).map(TypedKv.Entry::key))
                .isEqualTo(new Page<>(List.of("k/3"), Optional.empty()));
        assertThat(view.page(down.afterCursor(newest.nextCursor().orElseThrow()))
                        .map(TypedKv.Entry::key))
                .isEqualTo(new Page<>(List.of("k/1"), Optional.empty()));
    }

    @Test
    void a_cursor_that_is_malformed_or_of_another_range_or_direction_is_refused() {
        Range mine = Range.prefix("k/").descending();
        assertThat(mine.afterCursor("day8y").keys()).isEqualTo(KeyRange.between("k/", "k/2"));

        List<String> cursors = new ArrayList<>(List.of("d", "d!", "xay8y", "aay8y"));
        for (String key : List.of("a", "k/", "k0", "z", "\0")) {
            cursors.add(new Cursor(true, Bytes.of(key)).toString());
        }
        assertThat(cursors)
                .allSatisfy(cursor -> assertThatThrownBy(() -> mine.afterCursor(cursor))
                        .isInstanceOfSatisfying(
                                InvalidArgumentException.class,
                                e -> assertThat(e.field()).isEqualTo("cursor")));
    }

    @Test
    void narrowing_a_range_never_leaves_it() {
        KeyRange keys = KeyRange.prefix("k/");

        assertThat(keys.atOrAbove("k/2").below("k/5")).isEqualTo(KeyRange.between("k/2", "k/5"));
        assertThat(keys.atOrAbove("a").below("z")).isEqualTo(keys);
        assertThat(KeyRange.key("k").atOrAbove("k").below("z")).isEqualTo(KeyRange.key("k"));
        assertThatThrownBy(() -> keys.atOrAbove("z")).isInstanceOf(InvalidArgumentException.class);
        assertThatThrownBy(() -> keys.below("k/")).isInstanceOf(InvalidArgumentException.class);
    }

    @Test
    void a_response_in_several_frames_is_reassembled() {
        db.put("a", "1");
        db.put("b", "2");
        member.next(BodyCase.RANGE, (asked, request, out) -> {
            RangeResponse whole = asked.serve(request).getRange();
            RangeResponse first =
                    RangeResponse.newBuilder().addKvs(whole.getKvs(0)).build();
            asked.answer(
                    out,
                    request,
                    Response.newBuilder().setContinues(true).setRange(first).build());
            asked.answer(
                    out,
                    request,
                    Response.newBuilder()
                            .setRange(whole.toBuilder().removeKvs(0))
                            .build());
        });

        assertThat(db.range(Range.all()).entries())
                .extracting(KeyValue::keyText)
                .containsExactly("a", "b");
    }

    @Test
    void scans_page_within_the_response_size_limit_and_larger_reads_are_rejected() {
        for (int i = 0; i < 20; i++) {
            db.put("k" + (char) ('a' + i), "v".repeat(1_000));
        }
        try (KvClient modest = untimed(member).rangeBytesMax(4_000).build()) {
            assertThat(modest.scan(Range.prefix("k")).count()).isEqualTo(20);
            assertThat(modest.async().page(Range.prefix("k")).join().more()).isTrue();
            assertThatThrownBy(() -> modest.range(Range.prefix("k"))).isInstanceOf(TooLargeException.class);
        }
        try (KvClient tiny = untimed(member).rangeBytesMax(500).build()) {
            assertThatThrownBy(() -> tiny.scan(Range.prefix("k")).count()).isInstanceOf(TooLargeException.class);
        }
    }

    @Test
    void a_scan_ends_at_its_limit() {
        for (int i = 0; i < 300; i++) {
            db.put("k" + String.format("%04d", i), "v");
        }
        assertThat(db.scan(Range.prefix("k").limit(250)).count()).isEqualTo(250);
        assertThat(db.scan(Range.prefix("k").limit(128)).count()).isEqualTo(128);
        assertThat(db.scan(Range.prefix("k")).count()).isEqualTo(300);
    }

    @Test
    void a_typed_view_encodes_and_decodes_keys_and_values() {
        TypedKv<String, Long> stock = db.view(Codec.TEXT, Codec.LONG);
        assertThat(stock.putIfAbsent("apples", 3L)).isTrue();
        assertThat(stock.get("apples")).contains(3L);
        TypedKv.Entry<String, Long> entry = stock.entry("apples").orElseThrow();
        assertThat(stock.compareAndSet("apples", entry.modRevision(), 2L)).isTrue();
        assertThat(stock.scan(Range.all()).map(TypedKv.Entry::value)).containsExactly(2L);
        assertThat(stock.delete("apples")).isTrue();
        assertThat(stock.delete("apples")).isFalse();
    }

    @Test
    void callbacks_run_off_the_network_thread_and_can_make_blocking_calls() {
        // A continuation of a completed future would run on this thread.
        CompletableFuture<Boolean> attached = new CompletableFuture<>();
        member.next(BodyCase.PUT, (asked, request, out) -> {
            attached.join();
            FakeMember.Action.SERVE.run(asked, request, out);
        });
        CompletableFuture<String> chained = db.async().put("a", "1").thenApply(put -> {
            // A blocking call, and a wait for an asynchronous one, inside a continuation.
            db.put("b", "2");
            db.async().put("c", "3").join();
            return Thread.currentThread().getName();
        });
        attached.complete(true);
        assertThat(chained.join()).contains("callback");
        assertThat(store.applied()).isEqualTo(3);
    }

    @Test
    void writes_get_increasing_sequence_numbers_and_their_results_are_acknowledged() {
        for (int i = 0; i < 10; i++) {
            db.put("a", "" + i);
        }
        assertThat(member.seen(BodyCase.OPEN_SESSION)).hasSize(1);
        assertThat(member.seen(BodyCase.PUT).stream().map(r -> r.getWriteId().getSequence()))
                .doesNotHaveDuplicates()
                .isSorted();
        assertThat(store.sessions().kept(db.identity())).hasSize(1);
    }

    @Test
    void compacted_and_future_revisions_are_rejected_with_the_available_revision() {
        long first = db.put("a", "1").revision();
        long second = db.put("a", "2").revision();
        assertThat(db.range(Range.key("a").atRevision(first)).entries().get(0).valueText())
                .isEqualTo("1");
        db.admin().compact(second);
        assertThatThrownBy(() -> db.range(Range.key("a").atRevision(first)))
                .isInstanceOfSatisfying(
                        CompactedException.class,
                        e -> assertThat(e.oldestRevision()).isEqualTo(second));
        assertThatThrownBy(() -> db.range(Range.key("a").atRevision(second + 1)))
                .isInstanceOfSatisfying(FutureRevisionException.class, e -> {
                    assertThat(e.newestRevision()).isEqualTo(second);
                    assertThat(e.outcome()).isEqualTo(Outcome.NOT_APPLIED);
                });
    }

    @Test
    void invalid_arguments_are_rejected_before_any_request_is_sent() {
        assertThatThrownBy(() -> db.put("", "1"))
                .isInstanceOfSatisfying(
                        InvalidArgumentException.class,
                        e -> assertThat(e.field()).isEqualTo("put.key"));
        assertThatThrownBy(() -> Range.between("b", "a")).isInstanceOf(InvalidArgumentException.class);
        assertThatThrownBy(() -> KvClient.builder().endpoints("nowhere").build())
                .isInstanceOf(InvalidArgumentException.class)
                .hasMessageContaining("nowhere");
        assertThatThrownBy(() -> KvClient.builder().build()).hasMessageContaining("endpoints");
        assertThat(member.seen(BodyCase.PUT)).isEmpty();
    }

    static List<String> keys(RangeResult result) {
        return result.entries().stream().map(KeyValue::keyText).toList();
    }
}
