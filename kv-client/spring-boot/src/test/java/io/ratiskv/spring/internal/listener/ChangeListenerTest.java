package io.ratiskv.spring.internal.listener;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.Event;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.PermissionDeniedException;
import io.ratiskv.client.RangeResult;
import io.ratiskv.client.Watch;
import io.ratiskv.client.WatchItem;
import io.ratiskv.client.WatchListener;
import io.ratiskv.spring.KvListener;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class ChangeListenerTest {
    static final class Prices {
        final List<String> changes = new ArrayList<>();

        @KvListener(watch = "prices/")
        void changed(Event event) {
            changes.add(event.type() + " " + event.key());
        }
    }

    private final Prices prices = new Prices();
    private final List<Object> watched = new ArrayList<>();
    private final ChangeListener listener;
    private long historyChanges;

    ChangeListenerTest() throws NoSuchMethodException {
        Method method = Prices.class.getDeclaredMethod("changed", Event.class);
        listener = new ChangeListener(
                new ListenerMethod(prices, method), method.getAnnotation(KvListener.class), "prices/", () -> null);
    }

    /** Opens the listener with a client whose reads have this result, and returns what its watch calls. */
    private WatchListener open(Supplier<RangeResult> read) {
        KvClient db = (KvClient) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {KvClient.class},
                (proxy, called, given) -> switch (called.getName()) {
                    case "range" -> read.get();
                    case "historyChanges" -> historyChanges;
                    default -> {
                        watched.addAll(List.of(given));
                        yield null;
                    }
                });
        listener.open(db, Duration.ofSeconds(1));
        return (WatchListener) watched.get(1);
    }

    private static RangeResult atRevisionFive(boolean more, KeyValue... entries) {
        return new RangeResult(5, List.of(entries), more, Optional.empty(), OptionalLong.empty(), Duration.ZERO);
    }

    private static KeyValue entry(String key, long revision) {
        return new KeyValue(Bytes.of(key), Bytes.EMPTY, revision, revision, 1, 0);
    }

    private static WatchItem reset(long revision, boolean last, KeyValue... entries) {
        return new WatchItem.Reset(revision, List.of(entries), last, List.of(), true, revision);
    }

    @Test
    void a_listener_resumes_when_denied_and_is_stalled_meanwhile() {
        PermissionDeniedException denial = new PermissionDeniedException("the user is disabled", null);
        WatchListener calls = open(() -> {
            throw denial;
        });
        assertThat((Watch) watched.get(0)).matches(Watch::resumesWhenDenied).matches(Watch::startsInBackground);

        calls.suspended(denial);
        assertThat(listener.trouble().orElseThrow()).contains("suspended", "the user is disabled");

        calls.resumed();
        assertThat(listener.trouble()).isEmpty();
    }

    @Test
    void after_a_compaction_a_listener_receives_one_change_for_each_key_that_differs() {
        WatchListener calls = open(() -> atRevisionFive(false, entry("a", 2), entry("b", 3), entry("c", 4)));
        assertThat((Watch) watched.get(0)).matches(watch -> watch.fromRevision() == 6 && watch.resets());
        calls.told(new WatchItem.Progress(5));

        calls.told(reset(8, false, entry("a", 2), entry("b", 7), entry("c", 4)));
        // The reset starts again, and "c" was deleted meanwhile.
        calls.told(reset(10, true, entry("a", 2), entry("b", 7), entry("d", 9)));

        assertThat(prices.changes).containsExactly("PUT b", "PUT d", "DELETE c");
        assertThat(listener.trouble()).isEmpty();
    }

    @Test
    void in_another_history_a_listener_receives_every_key() {
        WatchListener calls = open(() -> atRevisionFive(false, entry("a", 2), entry("b", 3)));
        calls.told(new WatchItem.Progress(5));

        historyChanges++;
        calls.told(reset(2, true, entry("a", 2)));

        assertThat(prices.changes).containsExactly("PUT a", "DELETE b");
    }

    @Test
    void a_listener_with_too_many_keys_continues_after_a_compaction_and_reports_that_deletions_may_be_missing() {
        WatchListener calls = open(() -> atRevisionFive(true, entry("a", 2)));
        calls.told(new WatchItem.Progress(5));

        calls.told(reset(9, true, entry("b", 3), entry("c", 8)));

        assertThat(prices.changes).containsExactly("PUT c", "DELETE a");
        assertThat(listener.trouble().orElseThrow()).contains("may have missed deletions");
    }
}
