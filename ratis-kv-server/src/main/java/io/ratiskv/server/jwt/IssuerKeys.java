package io.ratiskv.server.jwt;

import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.util.JSONObjectUtils;
import io.ratiskv.server.jwt.KeySources.Keys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.text.ParseException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the keys of one issuer, and limits how often they are fetched. A failed fetch changes nothing. A copy on disk
 * serves a member that starts while the issuer is down. Thread-safe.
 */
final class IssuerKeys {
    private static final Logger LOG = LoggerFactory.getLogger(IssuerKeys.class);
    static final Duration FETCH_INTERVAL_MIN = Duration.ofSeconds(5);

    /** @param asOfNanos when the fetch began; the member's start if none has succeeded */
    record Known(Keys keys, long asOfNanos) {}

    private final String name;
    private final KeySources.Source source;
    private final Path copy;
    private final Executor fetcher;
    private final LongSupplier nanoTime;
    private volatile Known known;
    private volatile String problem = "";

    // Guarded by this.
    private CompletableFuture<Void> fetch = CompletableFuture.allOf();
    private long attemptNanos;

    IssuerKeys(String name, KeySources.Source source, Path copy, Executor fetcher, LongSupplier nanoTime) {
        this.name = name;
        this.source = source;
        this.copy = copy;
        this.fetcher = fetcher;
        this.nanoTime = nanoTime;
        this.known = new Known(new Keys("", List.of()), nanoTime.getAsLong());
        this.attemptNanos = known.asOfNanos() - FETCH_INTERVAL_MIN.toNanos();
    }

    /** Returns the issuer's name in bindings. */
    String name() {
        return name;
    }

    Known known() {
        return known;
    }

    /** Starts a fetch unless one is running or began recently, and returns the latest one. */
    synchronized CompletableFuture<Void> refresh() {
        long now = nanoTime.getAsLong();
        if (fetch.isDone() && now - attemptNanos >= FETCH_INTERVAL_MIN.toNanos()) {
            attemptNanos = now;
            fetch = CompletableFuture.runAsync(this::fetch, fetcher);
        }
        return fetch;
    }

    private void fetch() {
        long begun = nanoTime.getAsLong();
        Keys before = known.keys();
        try {
            Keys keys = source.fetch();
            if (!keys.equals(before) || !problem.isEmpty()) {
                LOG.info(
                        "Token issuer {} publishes {} keys",
                        keys.issuer(),
                        keys.list().size());
                save(keys);
            }
            known = new Known(keys, begun);
            problem = "";
        } catch (IOException | ParseException | RuntimeException e) {
            if (before.issuer().isEmpty() && Files.exists(copy)) {
                restore();
            }
            if (!problem.equals(e.toString())) {
                problem = e.toString();
                LOG.warn(
                        "The keys of token issuer {} cannot be fetched; {} known keys stay in use: {}",
                        name,
                        known.keys().list().size(),
                        problem);
            }
        }
    }

    /** The file is not synced, because a damaged copy is only as bad as none. */
    private void save(Keys keys) {
        Map<String, Object> document = new JWKSet(keys.list()).toJSONObject();
        document.put("issuer", keys.issuer());
        try {
            Files.createDirectories(copy.getParent());
            Files.writeString(copy, JSONObjectUtils.toJSONString(document));
        } catch (IOException e) {
            LOG.warn("The keys of token issuer {} cannot be saved for the next start: {}", name, e.toString());
        }
    }

    private void restore() {
        try {
            Map<String, Object> document = JSONObjectUtils.parse(Files.readString(copy));
            known = new Known(Keys.parse(KeySources.text(document, "issuer"), document), known.asOfNanos());
        } catch (IOException | ParseException e) {
            LOG.warn("The saved keys of token issuer {} in {} are ignored: {}", name, copy, e.toString());
        }
    }
}
