package io.ratiskv.spring.internal.listener;

import io.ratiskv.client.Codec;
import io.ratiskv.client.Consistency;
import io.ratiskv.client.Event;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvException;
import io.ratiskv.client.Range;
import io.ratiskv.client.RangeResult;
import io.ratiskv.client.Watch;
import io.ratiskv.client.WatchHandle;
import io.ratiskv.client.WatchItem;
import io.ratiskv.client.internal.support.Refusals;
import io.ratiskv.spring.KvChange;
import io.ratiskv.spring.KvJson;
import io.ratiskv.spring.KvListener;
import io.ratiskv.spring.internal.support.Payloads;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.MethodParameter;

/** Calls a method with the changes of the keys that have a prefix. */
final class ChangeListener implements Listener {
    private static final Logger LOG = LoggerFactory.getLogger(KvListener.class);

    private final ListenerMethod method;
    private final String prefix;
    private final boolean wantsItems;
    /** Null unless the method takes a {@link KvChange}. */
    private final @Nullable Type valueType;

    private final Supplier<KvJson> json;
    private volatile @Nullable WatchCalls calls;

    /** @throws io.ratiskv.spring.KvSetupException if the method or the settings do not fit a watch */
    ChangeListener(ListenerMethod method, KvListener settings, String prefix, Supplier<KvJson> json) {
        this.json = json;
        this.method = method;
        this.prefix = prefix;
        List<Class<?>> parameters = method.parameters().stream()
                .<Class<?>>map(MethodParameter::getParameterType)
                .toList();
        this.wantsItems = parameters.equals(List.of(WatchItem.class));
        this.valueType = parameters.equals(List.of(KvChange.class))
                ? method.payloadType(method.typeOf(method.parameters().get(0)).getGeneric(0))
                : null;
        if (!wantsItems && valueType == null && !parameters.equals(List.of(Event.class))) {
            throw method.refusal(
                    "has parameters that are not supported.",
                    "A watch listener takes one parameter: KvChange<YourType>, Event or WatchItem.");
        }
        if (settings.declare()
                || settings.temporary()
                || !settings.topic().isEmpty()
                || settings.patterns().length > 0
                || settings.noRetryOn().length > 0
                || settings.prefetch() != 0
                || !settings.errorHandler().isEmpty()
                || settings.throttleRedeliveries()
                || settings.batchSize() != 0
                || !settings.batchWait().isEmpty()
                || !settings.extendUpTo().isEmpty()) {
            throw method.refusal(
                    "names a watch, but has settings for a queue.",
                    "Remove declare, prefetch, errorHandler, noRetryOn, extendUpTo, batchSize and batchWait."
                            + " A watch also has no throttleRedeliveries, temporary, topic or patterns.");
        }
        if (settings.workers() != 1) {
            LOG.warn("{} ignores workers: a watch delivers its changes one after the other", method.name());
        }
    }

    @Override
    public String name() {
        return method.name();
    }

    @Override
    public String source() {
        return prefix;
    }

    @Override
    public AutoCloseable open(KvClient db, Duration shutdownTimeout) {
        Watch changes = Watch.prefix(prefix).resumingWhenDenied().named(method.name());
        KnownKeys keys = null;
        if (wantsItems) {
            changes = changes.fromSnapshot();
        } else {
            Optional<RangeResult> start = readKeys(db);
            keys = new KnownKeys(start, db::historyChanges);
            changes = start.isPresent() ? changes.from(start.get().revision() + 1) : changes.startingInBackground();
        }
        WatchCalls opened = new WatchCalls(method, keys, argument(), shutdownTimeout);
        WatchHandle watch = db.watch(changes.resettingWhenCompacted(), opened);
        calls = opened;
        return () -> {
            calls = null;
            if (watch != null) { // The client is a mock.
                watch.close();
            }
            opened.close();
        };
    }

    /** Returns empty if access is refused, which suspends the watch and does not stop the application. */
    private Optional<RangeResult> readKeys(KvClient db) {
        try {
            Range keys = Range.prefix(prefix).withKeysOnly().limit(KnownKeys.KEYS_MAX);
            // A mock returns null.
            return Optional.ofNullable(db.range(keys.consistency(Consistency.LINEARIZABLE)));
        } catch (KvException failure) {
            if (!Refusals.isOfAccess(failure) || Refusals.isOfTokenSupplier(failure)) {
                throw failure;
            }
            return Optional.empty();
        }
    }

    void warnOfLateStart() {
        if (!wantsItems) {
            LOG.warn("{} misses the changes until the cluster responds; take a WatchItem to get the state", name());
        }
    }

    private Function<Event, Object> argument() {
        if (valueType == null) {
            return event -> event;
        }
        Codec<Object> codec = Payloads.codec(valueType, json);
        return event -> {
            String key = event.key().utf8();
            try {
                Optional<Object> value = event.isPut()
                        ? Optional.of(codec.decode(event.keyValue().value().toArray()))
                        : Optional.empty();
                return new KvChange<>(key, value, event.revision());
            } catch (IllegalArgumentException malformed) {
                throw new IllegalArgumentException(
                        "cannot decode the value of '" + key + "' at revision " + event.revision(), malformed);
            }
        };
    }

    @Override
    public Optional<String> trouble() {
        return Optional.ofNullable(calls).flatMap(WatchCalls::trouble);
    }
}
