package io.ratiskv.gateway.users;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Runs logins on a few threads. Addresses take turns, and so do the users of one address, so a caller that repeats a
 * wrong password delays others by one login at a time and locks no one out. Thread-safe.
 */
final class LoginQueue {
    static final int WAITING_PER_USER_MAX = 256;
    private static final int WAITING_PER_ADDRESS_MAX = 512;
    private static final int WAITING_MAX = 8_192;

    /** A client has given up by then. */
    static final Duration WAIT_MAX = Duration.ofSeconds(7);

    private record Login(Supplier<String> work, CompletableFuture<String> token, long queuedNanos) {}

    private static final class Address {
        final Map<String, Queue<Login>> users = new LinkedHashMap<>();
        int waiting;
    }

    private final Executor threads;
    private final LongSupplier nanoTime;
    /** In the order of their turns. */
    private final Map<String, Address> addresses = new LinkedHashMap<>();

    private int waiting;

    LoginQueue(Executor threads, LongSupplier nanoTime) {
        this.threads = threads;
        this.nanoTime = nanoTime;
    }

    /** Returns the result of {@code work}, or fails if too many logins wait. */
    CompletableFuture<String> submit(String address, String user, Supplier<String> work) {
        Login login = new Login(work, new CompletableFuture<>(), nanoTime.getAsLong());
        if (!add(address, user, login)) {
            return CompletableFuture.failedFuture(tooMany());
        }
        threads.execute(this::runNext);
        return login.token();
    }

    private synchronized boolean add(String address, String user, Login login) {
        Address from = addresses.getOrDefault(address, new Address());
        Queue<Login> own = from.users.getOrDefault(user, new ArrayDeque<>());
        if (waiting >= WAITING_MAX || from.waiting >= WAITING_PER_ADDRESS_MAX || own.size() >= WAITING_PER_USER_MAX) {
            return false;
        }
        own.add(login);
        from.users.put(user, own);
        from.waiting++;
        addresses.put(address, from);
        waiting++;
        return true;
    }

    private void runNext() {
        Login login = next();
        try {
            if (nanoTime.getAsLong() - login.queuedNanos() > WAIT_MAX.toNanos()) {
                throw tooMany();
            }
            login.token().complete(login.work().get());
        } catch (RuntimeException e) {
            login.token().completeExceptionally(e);
        }
    }

    private synchronized Login next() {
        Map.Entry<String, Address> address = removeFirst(addresses);
        Address from = address.getValue();
        Map.Entry<String, Queue<Login>> user = removeFirst(from.users);
        Login login = user.getValue().remove();
        waiting--;
        from.waiting--;
        if (!user.getValue().isEmpty()) {
            from.users.put(user.getKey(), user.getValue());
        }
        if (from.waiting > 0) {
            addresses.put(address.getKey(), from);
        }
        return login;
    }

    private static <V> Map.Entry<String, V> removeFirst(Map<String, V> turns) {
        Map.Entry<String, V> first =
                Map.Entry.copyOf(turns.entrySet().iterator().next());
        turns.remove(first.getKey());
        return first;
    }

    private static RuntimeException tooMany() {
        return AuthenticationException.overloaded("too many passwords are waiting to be checked");
    }
}
