package io.ratiskv.gateway.call;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Divides a limited number of units, such as bytes or requests in flight, among calls. A call that does not get its
 * units waits. The user who holds the least is next, and of that user's connections the one that holds the least;
 * equals take turns. While a call waits, a connection gets only a limited amount out of turn.
 *
 * <p>Thread-safe. A method that takes a call runs on its event loop, and so do the futures that it returns.
 */
public final class Budget {
    /** As long as a request to the cluster may take. */
    public static final Duration WAIT_MAX = Duration.ofSeconds(7);

    /** Work waits up to so many times {@link #WAIT_MAX} while other work succeeds. */
    private static final int WAITS_MAX = 9;

    private static final Comparator<Account> ORDER =
            Comparator.<Account>comparingLong(account -> account.held).thenComparingLong(account -> account.turn);

    /** A user's connection, or without one, the user. */
    private record Party(String user, @Nullable Object connection) {}

    private record Claim(Call call, long units, CompletableFuture<Boolean> granted) {}

    /** Exists while its party holds or awaits units. */
    private static final class Account {
        final Set<Claim> claims = new LinkedHashSet<>();
        final Account user;
        long held;
        long turn;

        Account(@Nullable Account user, long turn) {
            this.user = user == null ? this : user;
            this.turn = turn;
        }

        Claim first() {
            return claims.iterator().next();
        }
    }

    private final String name;
    private final long limit;
    private final long share;
    private final long shareLimit;
    private final long outOfTurnMax;
    private long keptForOtherUsers;
    private final AtomicLong used = new AtomicLong();
    private final AtomicLong successes = new AtomicLong();
    private final Map<Party, Account> accounts = new HashMap<>();

    /** The accounts of the connections that have claims. */
    private final Set<Account> waiting = new HashSet<>();

    /** The part of the used units that is in accounts. */
    private long held;

    private long turns;

    /** Whether the claim that is next waits for units that others hold. */
    private volatile boolean contended;

    /** A release that leaves more than this in use serves no claim, and needs no lock. */
    private volatile long usedMaxToServe = -1;

    /** @param name of what waits, in the error of a call that has waited too long */
    public Budget(String name, long limit) {
        this(name, limit, 0, limit, 0);
    }

    /**
     * @param shareLimit applies instead of the limit to a connection that stays within its share
     * @param outOfTurnMax what a connection may hold although a larger claim waits
     */
    Budget(String name, long limit, long share, long shareLimit, long outOfTurnMax) {
        this.outOfTurnMax = outOfTurnMax;
        this.name = name;
        this.limit = limit;
        this.share = share;
        this.shareLimit = shareLimit;
    }

    /**
     * Returns a budget whose last quarter is only for users who hold nothing. The requests of a user who waits for a
     * rate quota keep their units meanwhile.
     */
    static Budget ofTurns(String name, long limit) {
        Budget budget = new Budget(name, limit);
        budget.keptForOtherUsers = (limit + 3) / 4;
        return budget;
    }

    long used() {
        return used.get();
    }

    boolean isContended() {
        return contended;
    }

    /** Runs the work with the units, or fails with {@link BusyException} without having started it. */
    <T> CompletableFuture<T> run(Call call, long units, Supplier<CompletableFuture<T>> work) {
        return run(call, units, WAIT_MAX, WAITS_MAX, work);
    }

    /** Runs the work with one unit, or fails with {@link BusyException} if it has not got that in time. */
    public <T> CompletableFuture<T> run(Call call, Duration waitMax, Supplier<CompletableFuture<T>> work) {
        return run(call, 1, waitMax, 1, work);
    }

    private <T> CompletableFuture<T> run(
            Call call, long units, Duration wait, int waits, Supplier<CompletableFuture<T>> work) {
        return take(call, units, wait, waits)
                .thenCompose(taken -> CompletableFuture.completedFuture(null)
                        .thenCompose(any -> call.resume(work.get()))
                        .whenComplete((result, failure) -> {
                            successes.addAndGet(failure == null ? 1 : 0);
                            giveBack(call, units);
                        }));
    }

    /** Completes when the units are used and in the call's account, or fails with {@link BusyException}. */
    CompletableFuture<Void> take(Call call, long units, Duration wait, int waits) {
        if (!call.isEnded() && tryTake(call, units, false)) {
            return CompletableFuture.completedFuture(null);
        }
        Claim claim = new Claim(call, units, new CompletableFuture<>());
        enqueue(claim);
        expire(claim, wait, waits);
        // A call that has ended must not stay in memory, because the memory budget no longer counts it.
        Runnable leave = () -> withdraw(claim);
        call.onEnd(leave);
        return call.resume(claim.granted).thenAccept(granted -> {
            call.removeOnEnd(leave);
            if (!granted) {
                throw new BusyException("too many " + name + " are waiting in the gateway");
            } else if (call.isEnded()) {
                giveBack(call, units);
                throw new BusyException("the caller has gone");
            }
        });
    }

    /** Like {@link #take}, without waiting. A call that has had its turn need not leave units to those that wait. */
    synchronized boolean tryTake(Call call, long units, boolean hasTurn) {
        Account account = account(call);
        long total = account.held + units;
        boolean taken =
                (total <= outOfTurnMax || hasTurn || !contended) && tryUse(units, limitFor(call, account, units));
        book(call, taken ? units : 0);
        return taken;
    }

    /** Returns whether the units would be the only ones in the call's account, or leave it within its share. */
    synchronized boolean isShare(Call call, long units) {
        Account account = accounts.get(new Party(call.caller().user(), call.account));
        return account == null || account.held + units <= share;
    }

    /** Uses units outside any account, unless the total would exceed the maximum. */
    boolean tryUse(long units, long max) {
        // A refused amount must never be visible, or other threads would be refused too.
        return used.getAndUpdate(now -> now + units <= max ? now + units : now) + units <= max;
    }

    /** Ends the use of units. Those that were taken must also be {@link #disown disowned}. */
    void release(long units) {
        if (used.addAndGet(-units) <= usedMaxToServe) {
            serve();
        }
    }

    /** Removes units from the call's account. */
    synchronized void disown(Call call, long units) {
        book(call, -units);
        serve();
    }

    private synchronized void giveBack(Call call, long units) {
        used.addAndGet(-units);
        disown(call, units);
    }

    private void expire(Claim claim, Duration wait, int waits) {
        if (waits == 0 || claim.granted.isDone()) {
            withdraw(claim);
            return;
        }
        long before = successes.get();
        claim.granted
                .copy()
                .completeOnTimeout(false, wait.toMillis(), TimeUnit.MILLISECONDS)
                .thenRun(() -> expire(claim, wait, successes.get() == before ? 0 : waits - 1));
    }

    private synchronized void enqueue(Claim claim) {
        Account account = account(claim.call);
        account.claims.add(claim);
        account.user.claims.add(claim);
        waiting.add(account);
        serve();
    }

    private synchronized void withdraw(Claim claim) {
        if (!claim.granted.isDone() && end(claim, false)) {
            serve();
        }
    }

    /** Returns false if the claim had already ended. */
    private boolean end(Claim claim, boolean granted) {
        Account account = account(claim.call);
        boolean wasWaiting = account.claims.remove(claim) && account.user.claims.remove(claim);
        if (account.claims.isEmpty()) {
            waiting.remove(account);
        }
        book(claim.call, granted ? claim.units : 0);
        if (wasWaiting) {
            // In a task of its own, which holds no lock.
            claim.call.afterPolling(() -> claim.granted.complete(granted));
        }
        return wasWaiting;
    }

    private synchronized void serve() {
        // First, so that no release is missed between a refusal and the new value.
        usedMaxToServe = Long.MAX_VALUE;
        while (true) {
            // A claim that would not fit even if all accounts were empty must not block the others.
            long usedOutside = used.get() - held;
            Account next = waiting.stream()
                    .filter(account -> usedOutside + account.first().units <= limitFor(account))
                    .min(Comparator.<Account>comparingLong(account -> -limitFor(account))
                            .thenComparing(account -> account.held + account.first().units > outOfTurnMax)
                            .thenComparing(account -> account.user, ORDER)
                            .thenComparing(ORDER))
                    .orElse(null);
            if (next == null) {
                contended = false;
                usedMaxToServe = waiting.isEmpty() ? -1 : Long.MAX_VALUE;
                return;
            } else if (!tryUse(next.first().units, limitFor(next))) {
                contended = true;
                usedMaxToServe = limitFor(next) - next.first().units;
                return;
            }
            end(next.first(), true);
        }
    }

    private long limitFor(Account waiter) {
        return limitFor(waiter.first().call, waiter, waiter.first().units);
    }

    private long limitFor(Call call, Account account, long units) {
        boolean leavesSome = account.user.held > 0 && !call.caller().user().isEmpty();
        return limitFor(account.held + units) - (leavesSome ? keptForOtherUsers : 0);
    }

    /** Returns how many units may be in use when a party gets so many in total. */
    long limitFor(long total) {
        return total <= share ? shareLimit : limit;
    }

    /** Must be followed by {@link #book}, unless the account gets a claim. */
    private Account account(Call call) {
        String userName = call.caller().user();
        Account user = accounts.computeIfAbsent(new Party(userName, null), party -> new Account(null, ++turns));
        return accounts.computeIfAbsent(new Party(userName, call.account), party -> new Account(user, ++turns));
    }

    private void book(Call call, long units) {
        Account own = account(call);
        held += units;
        book(new Party(call.caller().user(), call.account), own, units);
        book(new Party(call.caller().user(), null), own.user, units);
    }

    private void book(Party party, Account account, long units) {
        account.held += units;
        account.turn = units == 0 ? account.turn : ++turns;
        if (account.held == 0 && account.claims.isEmpty()) {
            accounts.remove(party);
        }
    }
}
