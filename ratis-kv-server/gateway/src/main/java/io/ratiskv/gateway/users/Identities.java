package io.ratiskv.gateway.users;

import io.ratiskv.client.AccessStatus;
import io.ratiskv.client.Credentials;
import io.ratiskv.client.Credentials.Identity;
import io.ratiskv.client.UnavailableException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Caches what the members have said about credentials. An unknown credential is looked up with a linearizable read,
 * together with all others that wait. {@link #recheck} asks again about those in use when access control has changed,
 * and also regularly, because certificates expire and tokens must be renewed. While the members cannot be asked, the
 * cached results remain, as the permissions of a member's local reads do. Any other failure affects only its batch,
 * whose credentials are forgotten and whose calls end. Thread-safe.
 */
final class Identities {
    static final int CACHED_MAX = 20_000;

    /** The holder of one certificate can append anything to its chain, and so make any number of large credentials. */
    static final int CHAINS_PER_CERTIFICATE_MAX = 4;

    static final int BATCH_MAX = 100;
    static final Duration RECHECK_AFTER = Duration.ofSeconds(10);

    /** A token that is used lasts at least this much longer, as in etcd. */
    static final Duration RENEW_BELOW = Duration.ofMinutes(5);

    private static final long NEVER_READ = -1;
    private static final Identity EXPIRED =
            new Identity(Optional.empty(), true, Duration.ZERO, "the token has expired");

    /** One credential and the calls that rely on it. */
    private static final class Cached {
        final Credential credential;
        final CompletableFuture<Identity> identity = new CompletableFuture<>();
        final Set<Use> uses = new HashSet<>();
        /** An access revision that was read before the last check. */
        long revision;

        long dueNanos;
        long expiryNanos;
        boolean expires;
        boolean usedSinceCheck;

        Cached(Credential credential) {
            this.credential = credential;
        }
    }

    /** The use of a credential by one call or connection. */
    final class Use {
        private final Cached cached;
        private final CompletableFuture<Boolean> invalid = new CompletableFuture<>();
        private final CompletableFuture<Boolean> refused = new CompletableFuture<>();

        private Use(Cached cached) {
            this.cached = cached;
        }

        CompletableFuture<Identity> identity() {
            return hasExpired(cached) ? CompletableFuture.completedFuture(EXPIRED) : cached.identity;
        }

        boolean isToken() {
            return cached.credential instanceof Credential.Token;
        }

        /** Runs the action when the members no longer give that identity. */
        void onInvalid(Runnable action) {
            invalid.thenRun(action);
        }

        /** Runs the action if the members come to refuse the credential, before any action of {@link #onInvalid}. */
        void onRefused(Runnable action) {
            refused.thenRun(action);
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

    /** @throws io.ratiskv.client.OverloadedException if a new credential could only replace ones in use */
    synchronized Use use(Credential credential) {
        Cached cached = cache.get(credential);
        if (cached == null) {
            if (credential instanceof Credential.Chain chain) {
                makeRoomFor(chain);
            }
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

    private void makeRoomFor(Credential.Chain chain) {
        List<Cached> variants = cache.values().stream()
                .filter(cached -> cached.credential instanceof Credential.Chain other
                        && other.leaf().equals(chain.leaf()))
                .toList();
        if (variants.size() >= CHAINS_PER_CERTIFICATE_MAX) {
            cache.remove(variants.stream()
                    .filter(cached -> cached.uses.isEmpty())
                    .findFirst()
                    .orElseThrow(() -> AuthenticationException.overloaded(
                            "this certificate has open calls with " + CHAINS_PER_CERTIFICATE_MAX + " different chains"))
                    .credential);
        }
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
        List<Cached> waiting;
        synchronized (this) {
            waiting = List.copyOf(unknown);
            unknown.clear();
        }
        for (List<Cached> batch : batches(waiting)) {
            try {
                lookUp(batch);
            } catch (UnavailableException e) {
                // Each further batch would wait for its own deadline.
                failLookups(waiting, e);
                return;
            } catch (RuntimeException e) {
                failLookups(batch, e);
            }
        }
    }

    private void failLookups(List<Cached> batch, RuntimeException failure) {
        List<Cached> open =
                batch.stream().filter(cached -> !cached.identity.isDone()).toList();
        forget(open);
        open.forEach(cached -> cached.identity.completeExceptionally(failure));
    }

    private void lookUp(List<Cached> batch) {
        long before = revision;
        Iterator<Identity> found = identify(batch).iterator();
        for (Cached cached : batch) {
            Identity identity = found.next();
            synchronized (this) {
                cached.revision = before;
                cached.dueNanos = nanoTime.getAsLong() + (needsRenewal(cached, identity) ? 0 : RECHECK_AFTER.toNanos());
                boolean isJwt = cached.credential instanceof Credential.Jwt;
                cached.expires = isJwt && identity.user().isPresent();
                cached.expiryNanos = nanoTime.getAsLong() + TimeUnit.NANOSECONDS.convert(identity.remaining());
                // Callers can invent any number of tokens.
                if (identity.user().isEmpty() && (isJwt || cached.credential instanceof Credential.Token)) {
                    cache.remove(cached.credential, cached);
                }
            }
            cached.identity.complete(identity);
        }
    }

    /**
     * Checks the credentials that are due, ends the calls of those that have changed, and renews tokens. Blocks.
     *
     * @throws io.ratiskv.client.KvException if the members cannot be asked, or after all batches if one has failed
     */
    void recheck() {
        synchronized (this) {
            if (cache.isEmpty()) {
                return;
            }
        }
        long current = status.get().revision();
        revision = current;
        List<String> expiring = new ArrayList<>();
        RuntimeException failure = null;
        for (List<Cached> batch : batches(takeDue(current))) {
            try {
                recheck(batch, current, expiring);
            } catch (UnavailableException outage) {
                // Even if the members respond again by now, this says nothing about the batch.
                throw outage;
            } catch (RuntimeException e) {
                // This throws if the members cannot be asked at all, and the cached results then remain.
                revision = status.get().revision();
                forget(batch).forEach(use -> use.invalid.complete(true));
                failure = e;
            }
        }
        members.renewTokens(expiring);
        if (failure != null) {
            throw failure;
        }
    }

    /** Ends the calls of expired JWTs. This needs no member, so an outage extends no access. */
    void endExpired() {
        forget(expired()).forEach(use -> use.invalid.complete(true));
    }

    private synchronized List<Cached> expired() {
        return cache.values().stream().filter(this::hasExpired).toList();
    }

    private synchronized boolean hasExpired(Cached cached) {
        return cached.expires && nanoTime.getAsLong() - cached.expiryNanos >= 0;
    }

    /** Makes the next {@link #recheck} ask about every credential, even if the access revision is the same. */
    synchronized void expireAll() {
        long now = nanoTime.getAsLong();
        cache.values().forEach(cached -> cached.dueNanos = now);
    }

    private void recheck(List<Cached> batch, long current, List<String> expiring) {
        Iterator<Identity> found = identify(batch).iterator();
        for (Cached cached : batch) {
            Identity identity = found.next();
            List<Use> ended = checked(cached, identity, current);
            if (identity.refused()) {
                ended.forEach(use -> use.refused.complete(true));
            }
            ended.forEach(use -> use.invalid.complete(true));
            if (needsRenewal(cached, identity)) {
                expiring.add(((Credential.Token) cached.credential).text());
            }
        }
    }

    /** Returns the uses of the credentials. */
    private synchronized List<Use> forget(List<Cached> batch) {
        batch.forEach(cached -> cache.remove(cached.credential, cached));
        return batch.stream().flatMap(cached -> cached.uses.stream()).toList();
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
        if (identity.undecided()) {
            // A change of access may have removed the token's subject.
            return cached.revision == current ? List.of() : forget(List.of(cached));
        }
        Identity before = cached.identity.join();
        if (before.refused() != identity.refused() || !before.user().equals(identity.user())) {
            return forget(List.of(cached));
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

    /** Each batch has credentials of one kind. */
    private static List<List<Cached>> batches(List<Cached> all) {
        List<List<Cached>> batches = new ArrayList<>();
        for (Class<?> kind :
                List.of(Credential.Token.class, Credential.None.class, Credential.Chain.class, Credential.Jwt.class)) {
            List<Cached> same = all.stream()
                    .filter(cached -> kind.isInstance(cached.credential))
                    .toList();
            for (int from = 0; from < same.size(); from += BATCH_MAX) {
                batches.add(same.subList(from, Math.min(same.size(), from + BATCH_MAX)));
            }
        }
        return batches;
    }

    private List<Identity> identify(List<Cached> batch) {
        Credential first = batch.get(0).credential;
        if (first instanceof Credential.Token) {
            return members.identifyTokens(batch.stream()
                    .map(cached -> ((Credential.Token) cached.credential).text())
                    .toList());
        }
        if (first instanceof Credential.Jwt) {
            List<Credential.Jwt> all = batch.stream()
                    .map(cached -> (Credential.Jwt) cached.credential)
                    .toList();
            return members.identifyJwts(
                    all.stream().map(Credential.Jwt::text).toList(),
                    all.stream().map(Credential.Jwt::address).toList());
        }
        if (first instanceof Credential.Chain) {
            return members.identifyCertificates(batch.stream()
                    .map(cached -> ((Credential.Chain) cached.credential).certificates())
                    .toList());
        }
        return List.of(new Identity(Optional.empty(), status.get().required(), Duration.ZERO));
    }
}
