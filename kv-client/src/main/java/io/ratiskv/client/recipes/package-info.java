/**
 * Coordination recipes: locks, leader election, semaphores, barriers, counters and service discovery. They are built
 * from keys, leases, watches and transactions. Start with {@link io.ratiskv.client.recipes.FencedLock}.
 *
 * <p>A process holds a lock or a similar resource through a key that is attached to a lease. By its own monotonic clock
 * it knows how long the lease is guaranteed to be valid, and it stops acting as the holder before the store admits
 * another process. A paused process cannot notice that this time has passed, so only a fencing token can stop its late
 * writes. The token is the create revision of the holder's key, which is greater than that of every earlier holder. The
 * store checks tokens in protected ranges ({@code admin.protect}), and {@link io.ratiskv.client.recipes.JdbcFence}
 * checks them in relational databases.
 *
 * <p>Invariant: waiters are served in order of arrival, and wait on a watch instead of polling. Every key that
 * represents a process is attached to a lease of that process. Different recipes need different names, because the keys
 * of a recipe start with its name and a slash.
 *
 * <p>A method that declares {@link java.lang.InterruptedException} throws it at any stage, even during a call to the
 * store, and leaves the wait queue first. While the store does not respond, a waiter retries and keeps its position for
 * as long as its lease is guaranteed to be valid. A caller that has not joined the queue yet, or whose timeout has
 * expired, gets the client's {@link io.ratiskv.client.UnavailableException}. So does one that must join again, except
 * for a campaign without a timeout.
 */
@NullMarked
package io.ratiskv.client.recipes;

import org.jspecify.annotations.NullMarked;
