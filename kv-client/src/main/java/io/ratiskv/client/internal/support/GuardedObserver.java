package io.ratiskv.client.internal.support;

import io.ratiskv.client.ClientObserver;
import io.ratiskv.client.ReceivedMessage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Wraps the application's observer, so that its failures affect neither calls, lease renewals nor handlers. */
public final class GuardedObserver implements ClientObserver {
    private static final Observation NONE = (attempts, failure) -> {};

    private final ClientObserver observer;
    private final Consumer<Throwable> log = ApplicationCode.warningOnce("the ClientObserver");

    public GuardedObserver(ClientObserver observer) {
        this.observer = observer;
    }

    @Override
    public Observation call(String operation) {
        return guarded(() -> observer.call(operation));
    }

    @Override
    public Observation message(ReceivedMessage message) {
        return guarded(() -> observer.message(message));
    }

    private Observation guarded(Supplier<Observation> start) {
        return new Guarded(ApplicationCode.attempt(start, log).orElse(NONE), log);
    }

    private record Guarded(Observation observation, Consumer<Throwable> log) implements Observation {
        @Override
        public void ended(int attempts, @Nullable Throwable failure) {
            ApplicationCode.run(() -> observation.ended(attempts, failure), log);
        }

        @Override
        public void retried() {
            ApplicationCode.run(observation::retried, log);
        }

        @Override
        public @Nullable String traceParent() {
            return ApplicationCode.attempt(() -> observation.traceParent(), log).orElse(null);
        }
    }
}
