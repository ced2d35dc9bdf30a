package io.ratiskv.client;

import static io.ratiskv.client.TestClients.untimed;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.TypedWatchListener.Change;
import io.ratiskv.client.fake.FakeMember;
import io.ratiskv.client.fake.FakeStore;
import io.ratiskv.protocol.Request.BodyCase;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Adds, watches and scans of keys in a typed view. */
class TypedKvTest {

    private final FakeMember member = FakeMember.start(new FakeStore());
    private final KvClient db = untimed(member).build();
    private final TypedKv<String, Long> numbers =
            db.view(Codec.TEXT, Codec.DECIMAL).withPrefix("n/");

    @AfterEach
    void close() {
        db.close();
        member.close();
    }

    @Test
    void an_add_uses_the_prefix_and_needs_a_decimal_codec() {
        db.put("n/a", "1");
        assertThat(numbers.add("a", 2)).isEqualTo(3);
        assertThatThrownBy(() -> db.view(Codec.TEXT, Codec.LONG).add("b", 1))
                .isInstanceOf(InvalidArgumentException.class);
    }

    @Test
    void a_scan_of_keys_reads_the_values_only_if_the_codec_has_no_empty_value() {
        numbers.put("a", 1L);
        Range keys = Range.all().withKeysOnly();
        assertThat(numbers.scan(keys).map(TypedKv.Entry::key)).containsExactly("a");
        assertThat(db.view(Codec.TEXT, Codec.TEXT).scan(keys)).hasSize(1);
        assertThat(member.seen(BodyCase.RANGE))
                .extracting(request -> request.getRange().getKeysOnly())
                .containsExactly(false, true);
    }

    @Test
    void a_watch_decodes_the_changes_under_the_prefix_and_ends_at_an_invalid_value() {
        numbers.put("a", 1L);
        db.put("outside", "text");
        List<Change<String, Long>> seen = new CopyOnWriteArrayList<>();
        CompletableFuture<Throwable> end = new CompletableFuture<>();
        db.withDeadline(TIMEOUT)
                .view(Codec.TEXT, Codec.DECIMAL)
                .withPrefix("n/")
                .watch(Watch.of(KeyRange.all()).fromSnapshot().withPrevious(), new TypedWatchListener<>() {
                    @Override
                    public void told(List<Change<String, Long>> changes, WatchItem item) {
                        seen.addAll(changes);
                    }

                    @Override
                    public void ended(Optional<Throwable> reason) {
                        reason.ifPresent(end::complete);
                    }
                });
        await().until(() -> !seen.isEmpty());
        numbers.put("a", 2L);
        numbers.delete("a");
        db.put("n/b", "text");

        assertThat(end).succeedsWithin(TIMEOUT).isInstanceOf(NumberFormatException.class);
        assertThat(seen)
                .containsExactly(
                        new Change<>("a", Optional.of(1L), Optional.empty()),
                        new Change<>("a", Optional.of(2L), Optional.of(1L)),
                        new Change<>("a", Optional.empty(), Optional.of(2L)));
    }
}
