package io.ratiskv.gateway.users;

import io.ratiskv.client.AccessStatus;
import io.ratiskv.client.Credentials;
import io.ratiskv.client.Credentials.Identity;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Caches what the members have said about credentials. An unknown credential is looked up with a linearizable read,
 * together with all others that wait. {@link #recheck} asks again about those in use when access control has changed,
 * and also regularly, because certificates expire and tokens must be renewed. While the members cannot be asked, the
 * cached results remain, as the permissions of a member's local reads do. Thread-safe.
 */
final class Identities {
    static final int CACHED_MAX = 20_000;
    static final Duration RECHECK_AFTER = Duration.ofSeconds(10);

    /** A token that is used lasts at least this much longer, as in etcd. */
    private static final Duration RENEW_BELOW = Duration.ofMinutes(5);

    private static final long NEVER_READ = -1;

    /** One credential and the calls that rely on it. */
    private static final class Cached {
        final Credential credential;
        final CompletableFuture<Identity> identity = new CompletableFuture<>();
        final Set<Use> uses = new HashSet<>();
        /** An access revision that was read before the last check. */
        long revision;

        long dueNanos;
        boolean usedSinceCheck;

        Cached(Credential credential) {
            this.credential = credential;
        }
    }

    /** One call's use of a credential. */
    final class Use {
        private final Cached cached;
        private final CompletableFuture<Boolean> invalid = new CompletableFuture<>();

        private Use(Cached cached) {
            this.cached = cached;
        }

        CompletableFuture<Identity> identity() {
            return cached.identity;
        }

        /** Runs the action when the members no longer give that identity. */
        void onInvalid(Runnable action) {
            invalid.thenRun(action);
        }

        void close() {
            synchronized (Identities.this) {
                cached.uses.remove(this);
            }
        }
    }

    private final Credentials members;
    private final Supplier<AccessStatus> status;
    private final Executor lookups;
    private final LongSupplier nanoTime;
    /** The least recently used first. */
    private final Map<Credential, Cached> cache = new LinkedHashMap<>(16, 0.75f, true);

    private final List<Cached> unknown = new ArrayList<>();
    private volatile long revision = NEVER_READ;

    /** @param lookups runs one task at a time, which blocks */
    Identities(Credentials members, Supplier<AccessStatus> status, Executor lookups, LongSupplier nanoTime) {
        this.members = members;
        this.status = status;
        this.lookups = lookups;
        this.nanoTime = nanoTime;
    }

    /** @throws io.ratiskv.client.OverloadedException if the credential is new and all cached ones are in use */
    synchronized Use use(Credential credential) {
        Cached cached = cache.get(credential);
        if (cached == null) {
            makeRoom();
            cached = new Cached(credential);
            cache.put(credential, cached);
            unknown.add(cached);
            if (unknown.size() == 1) {
                lookups.execute(this::lookUp);
            }
        }
        Use use = new Use(cached);
        cached.uses.add(use);
        cached.usedSinceCheck = true;
        return use;
    }

    private void makeRoom() {
        Iterator<Cached> oldest = cache.values().iterator();
        while (cache.size() >= CACHED_MAX) {
            if (!oldest.hasNext()) {
                throw AuthenticationException.overloaded(
                        "this gateway has calls with " + CACHED_MAX + " credentials open");
            }
            if (oldest.next().uses.isEmpty()) {
                oldest.remove();
            }
        }
    }

    private void lookUp() {
        List<Cached> batch;
        synchronized (this) {
            batch = List.copyOf(unknown);
            unknown.clear();
        }
        long before = revision;
        Map<Credential, Identity> found;
        try {
            found = identify(batch);
        } catch (RuntimeException e) {
            synchronized (this) {
                batch.forEach(cached -> cache.remove(cached.credential, cached));
            }
            batch.forEach(cached -> cached.identity.completeExceptionally(e));
            return;
        }
        for (Cached cached : batch) {
            Identity identity = Objects.requireNonNull(found.get(cached.credential));
            synchronized (this) {
                cached.revision = before;
                cached.dueNanos = nanoTime.getAsLong() + (needsRenewal(cached, identity) ? 0 : RECHECK_AFTER.toNanos());
                // Callers can invent any number of tokens.
                if (identity.refused() && cached.credential instanceof Credential.Token) {
                    cache.remove(cached.credential, cached);
                }
            }
            cached.identity.complete(identity);
        }
    }

    /**
     * Checks the credentials that are due, ends the calls of those that have changed, and renews tokens. Blocks.
     *
     * @throws io.ratiskv.client.KvException if the members cannot be asked
     */
    void recheck() {
        synchronized (this) {
            if (cache.isEmpty()) {
                return;
            }
        }
        long current = status.get().revision();
        revision = current;
        List<Cached> due = takeDue(current);
        Map<Credential, Identity> found = identify(due);
        List<String> expiring = new ArrayList<>();
        for (Cached cached : due) {
            Identity identity = Objects.requireNonNull(found.get(cached.credential));
            checked(cached, identity, current).forEach(use -> use.invalid.complete(true));
            if (needsRenewal(cached, identity)) {
                expiring.add(((Credential.Token) cached.credential).text());
            }
        }
        members.renewTokens(expiring);
    }

    /** Those that have not been used since their last check are dropped instead. */
    private synchronized List<Cached> takeDue(long current) {
        long now = nanoTime.getAsLong();
        List<Cached> due = new ArrayList<>();
        for (Iterator<Cached> all = cache.values().iterator(); all.hasNext(); ) {
            Cached cached = all.next();
            if (cached.identity.isDone() && (cached.revision != current || now - cached.dueNanos >= 0)) {
                if (cached.usedSinceCheck || !cached.uses.isEmpty()) {
                    due.add(cached);
                } else {
                    all.remove();
                }
            }
        }
        return due;
    }

    /** Returns the uses that the result invalidates. */
    private synchronized List<Use> checked(Cached cached, Identity identity, long current) {
        Identity before = cached.identity.join();
        if (before.refused() != identity.refused() || !before.user().equals(identity.user())) {
            cache.remove(cached.credential, cached);
            return List.copyOf(cached.uses);
        }
        cached.revision = current;
        cached.dueNanos = nanoTime.getAsLong() + RECHECK_AFTER.toNanos();
        cached.usedSinceCheck = false;
        return List.of();
    }

    private static boolean needsRenewal(Cached cached, Identity identity) {
        return cached.credential instanceof Credential.Token
                && !identity.refused()
                && identity.remaining().compareTo(RENEW_BELOW) < 0;
    }

    private Map<Credential, Identity> identify(List<Cached> batch) {
        Map<Credential, Identity> found = new HashMap<>();
        List<String> tokens = new ArrayList<>();
        List<List<X509Certificate>> chains = new ArrayList<>();
        for (Cached cached : batch) {
            if (cached.credential instanceof Credential.Token token) {
                tokens.add(token.text());
            } else if (cached.credential instanceof Credential.Chain chain) {
                chains.add(chain.certificates());
            } else {
                found.put(
                        cached.credential,
                        new Identity(Optional.empty(), status.get().required(), Duration.ZERO));
            }
        }
        Iterator<Identity> ofTokens = members.identifyTokens(tokens).iterator();
        tokens.forEach(token -> found.put(new Credential.Token(token), ofTokens.next()));
        Iterator<Identity> ofChains = members.identifyCertificates(chains).iterator();
        chains.forEach(chain -> found.put(new Credential.Chain(chain), ofChains.next()));
        return found;
    }
}
