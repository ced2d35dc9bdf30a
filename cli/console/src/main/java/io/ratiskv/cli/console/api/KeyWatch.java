package io.ratiskv.cli.console.api;

import io.ratiskv.cli.text.JsonValue;
import io.ratiskv.client.Watch;
import io.ratiskv.client.WatchItem;
import java.util.Map;
import java.util.concurrent.Flow;

/**
 * Publishes key changes as the server-sent events {@code ready}, {@code changes}, {@code reset} and {@code end}. The ID
 * of an event is its revision, so a browser that reconnects resumes exactly where it stopped.
 */
public final class KeyWatch implements Flow.Publisher<String> {
    /** A page cannot show more events, and reloads the keys instead. */
    private static final int EVENTS_MAX = 1_000;

    private final ClusterView view;
    private final Watch watch;

    private KeyWatch(ClusterView view, Watch watch) {
        this.view = view;
        this.watch = watch;
    }

    /**
     * @param lastId the ID of the last event that the browser received, or empty
     * @throws Refused if the request is invalid
     */
    public static KeyWatch of(ClusterView view, Query query, String lastId) {
        long from = lastId.isEmpty()
                ? query.number("from", 0, 1, Long.MAX_VALUE)
                : new Query(Map.of("Last-Event-ID", lastId)).number("Last-Event-ID", 0, 0, Long.MAX_VALUE - 1) + 1;
        Watch watch = Watch.of(KeyPages.keys(query))
                .startingInBackground()
                .resettingWhenCompacted()
                .named("console");
        return new KeyWatch(view, from == 0 ? watch : watch.from(from));
    }

    @Override
    public void subscribe(Flow.Subscriber<? super String> browser) {
        view.db().publish(watch).subscribe(new Translator(browser));
    }

    /** Signals arrive sequentially. */
    private static final class Translator implements Flow.Subscriber<WatchItem> {
        private final Flow.Subscriber<? super String> browser;
        private boolean isReady;

        Translator(Flow.Subscriber<? super String> browser) {
            this.browser = browser;
        }

        @Override
        public void onSubscribe(Flow.Subscription subscription) {
            browser.onSubscribe(subscription);
        }

        @Override
        public void onNext(WatchItem item) {
            browser.onNext(event(item));
        }

        private String event(WatchItem item) {
            String id = "id: " + item.revision() + "\n";
            Json revision = new Json().number("revision", item.revision());
            if (item instanceof WatchItem.Changes changes && changes.events().size() <= EVENTS_MAX) {
                return id
                        + named(
                                "changes",
                                revision.list("events", changes.events(), KeyPages::event)
                                        .done());
            }
            if (!(item instanceof WatchItem.Progress)) {
                return id + named("reset", revision.done());
            }
            if (isReady) {
                return id + "\n";
            }
            isReady = true;
            return id + named("ready", revision.done());
        }

        @Override
        public void onError(Throwable end) {
            // This exceeds the subscriber's demand, but it is the final event.
            browser.onNext("event: end\ndata: " + Failure.of(end).json() + "\n\n");
            browser.onComplete();
        }

        @Override
        public void onComplete() {
            browser.onComplete();
        }
    }

    /** Compact JSON contains no line breaks. */
    private static String named(String event, JsonValue data) {
        return "event: " + event + "\ndata: " + data.compact() + "\n\n";
    }
}
