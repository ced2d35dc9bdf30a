package io.ratiskv.spring.internal.config;

import io.ratiskv.client.KvClient;
import io.ratiskv.client.Range;
import io.ratiskv.client.RangeResult;
import io.ratiskv.client.Watch;
import io.ratiskv.client.WatchItem;
import io.ratiskv.client.WatchListener;
import io.ratiskv.spring.KvSetupException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * Reads all imports at one revision whenever a watch reports a change, and passes them to {@link ImportedSettings}.
 *
 * <p>The watches are only a signal. A commit that spans several imports therefore arrives whole, and lost history needs
 * no special handling. After any failure the follower starts over with a new client, which a restored cluster requires.
 *
 * <p>Thread: one of its own, {@code kv-config}, if there are imports.
 */
final class ImportWatcher implements SmartLifecycle {
    private static final Logger LOG = LoggerFactory.getLogger(ImportWatcher.class);

    /** A watch reconnects silently; this read detects that the cluster is unreachable. */
    private static final Duration READ_INTERVAL = Duration.ofSeconds(30);

    private static final Duration BACKOFF_MIN = Duration.ofMillis(500);
    private static final Duration BACKOFF_MAX = Duration.ofSeconds(30);

    /** For a change that is being applied at shutdown. */
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);

    private final ConfigurableEnvironment environment;
    private final ImportedSettings config;
    private volatile @Nullable Thread thread;
    private Duration backoff = BACKOFF_MIN;

    ImportWatcher(ConfigurableEnvironment environment, ImportedSettings config) {
        this.environment = environment;
        this.config = config;
    }

    @Override
    public void start() {
        ImportedSettings.unwatched(environment)
                .forEach(name -> LOG.warn(
                        "The import {} cannot be watched, because another library has copied, cached or removed its"
                                + " property source. Its changes take effect at the next start.",
                        name));
        if (thread == null && !KvPropertySource.in(environment).isEmpty()) {
            Thread started = new Thread(this::run, "kv-config");
            started.setDaemon(true);
            thread = started;
            started.start();
        }
    }

    @Override
    public void stop() {
        Thread stopped = thread;
        thread = null;
        // A listener of the change may close the application.
        if (stopped == null || stopped.equals(Thread.currentThread())) {
            return;
        }
        stopped.interrupt();
        try {
            stopped.join(STOP_TIMEOUT.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public boolean isRunning() {
        return thread != null;
    }

    private boolean isCurrent() {
        return Thread.currentThread().equals(thread);
    }

    private void run() {
        try {
            while (isCurrent()) {
                try (KvClient client = KvConfigResource.connect(
                        KvPropertySource.in(environment).get(0).connection())) {
                    follow(client);
                } catch (RuntimeException failure) {
                    if (isCurrent()) {
                        config.readFailed(failure);
                        Thread.sleep(backoff.toMillis());
                        backoff = Duration.ofMillis(Math.min(BACKOFF_MAX.toMillis(), 2 * backoff.toMillis()));
                    }
                }
            }
        } catch (InterruptedException stopped) {
            LOG.debug("Stopped following the imported settings");
        }
    }

    /** Closing the client ends the watches. */
    private void follow(KvClient client) throws InterruptedException {
        Semaphore signal = new Semaphore(1);
        AtomicReference<Throwable> ended = new AtomicReference<>();
        Set<String> watched = new HashSet<>();
        while (isCurrent()) {
            if (signal.tryAcquire(READ_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)) {
                signal.drainPermits();
            }
            Throwable reason = ended.get();
            if (reason != null) {
                throw new IllegalStateException("a watch has ended: " + reason.getMessage(), reason);
            }
            // Spring Cloud's refresh can add an import.
            List<KvPropertySource> imports = KvPropertySource.in(environment);
            read(client, imports);
            for (KvPropertySource source : imports) {
                if (watched.add(source.prefix())) {
                    Watch changes =
                            Watch.prefix(source.prefix()).startingInBackground().resettingWhenCompacted();
                    client.watch(changes.named("configuration"), new Trigger(signal, ended));
                } else {
                    backoff = BACKOFF_MIN;
                }
            }
        }
    }

    private void read(KvClient client, List<KvPropertySource> imports) {
        Map<String, Map<String, String>> values = new HashMap<>();
        long revision = 0;
        for (KvPropertySource source : imports) {
            RangeResult found = client.range(Range.prefix(source.prefix()).atRevision(revision));
            revision = found.revision();
            try {
                values.put(
                        source.prefix(),
                        KeyLayout.valuesOf(
                                source.prefix(),
                                found.entries(),
                                source.connection().consulFormat()));
            } catch (KvSetupException invalid) {
                config.refuse(revision, String.valueOf(invalid.getMessage()));
                return;
            }
        }
        config.offer(values, revision);
    }

    /** Signals every change, and the first item: a change may have preceded the start of the watch. */
    private static final class Trigger implements WatchListener {
        private final Semaphore signal;
        private final AtomicReference<Throwable> ended;
        private boolean isOpen;

        Trigger(Semaphore signal, AtomicReference<Throwable> ended) {
            this.signal = signal;
            this.ended = ended;
        }

        @Override
        public void told(WatchItem item) {
            if (!isOpen || !(item instanceof WatchItem.Progress)) {
                signal.release();
            }
            isOpen = true;
        }

        @Override
        public void ended(Optional<Throwable> reason) {
            reason.ifPresent(ended::set);
            signal.release();
        }
    }
}
