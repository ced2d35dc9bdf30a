package io.ratiskv.client.recipes;

import io.ratiskv.client.KvException;
import io.ratiskv.client.LeaseNotFoundException;
import io.ratiskv.client.OutcomeUnknownException;
import io.ratiskv.client.PermissionDeniedException;
import io.ratiskv.client.QuotaExceededException;
import io.ratiskv.client.SessionExpiredException;
import io.ratiskv.client.TlsException;
import io.ratiskv.client.UnavailableException;
import io.ratiskv.client.internal.support.TransactionThread;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Makes calls for recipes that wait for their turn. An interrupt surfaces as {@link InterruptedException}, and an
 * unreachable store is retried.
 */
final class InterruptibleCalls {
    // Some calls fail immediately, for example at an overloaded member or in a client that is cut off.
    private static final Duration PAUSE = Duration.ofMillis(100);

    private static final Duration PAUSE_AFTER_OUTAGE = Duration.ofMillis(500);

    /** Each attempt may write to the log, and is audited. */
    private static final Duration PAUSE_AFTER_REFUSAL = Duration.ofSeconds(2);

    private static final Duration WARNING_INTERVAL = Duration.ofMinutes(1);

    private static final System.Logger LOG = System.getLogger("io.ratiskv.client");

    /** A whole wait, which first removes what a failed one has left in the store. */
    interface Attempt<T> {
        T run() throws InterruptedException;
    }

    private InterruptibleCalls() {}

    /**
     * Starts a wait again if access is refused after it has begun. The failed attempt no longer renews its lease,
     * so a user who never regains access blocks others for at most its time to live. A refusal is thrown at the start,
     * at the deadline, and when it has lasted too long for a wait without one. An outage is thrown unless the deadline
     * {@linkplain Deadline#outlastsOutage outlasts} it.
     */
    static <T> T outlastingFailures(String name, Deadline deadline, Attempt<T> attempt) throws InterruptedException {
        Deadline nextWarning = Deadline.of(Duration.ZERO);
        while (true) {
            String condition;
            Duration pause;
            try {
                return attempt.run();
            } catch (PermissionDeniedException | TlsException refusal) {
                Deadline retries = deadline.afterRefusal();
                if (retries.isOver()) {
                    throw refusal;
                }
                condition = "access is restored: " + refusal.getMessage();
                pause = retries.slice(PAUSE_AFTER_REFUSAL);
            } catch (UnavailableException
                    | OutcomeUnknownException
                    | SessionExpiredException
                    | LeaseNotFoundException outage) {
                if (!deadline.outlastsOutage() || outage instanceof QuotaExceededException) {
                    throw outage;
                }
                condition = "the store is available: " + outage.getMessage();
                pause = PAUSE_AFTER_OUTAGE;
            }
            boolean warns = nextWarning.isOver();
            nextWarning = warns ? Deadline.of(WARNING_INTERVAL) : nextWarning;
            LOG.log(warns ? Level.WARNING : Level.DEBUG, "The wait for ''{0}'' starts again when {1}", name, condition);
            TimeUnit.NANOSECONDS.sleep(pause.toNanos());
        }
    }

    /**
     * Makes one call, which is aborted if the thread is interrupted.
     *
     * @throws InterruptedException instead of the call's own exception, which becomes its cause and shows whether the
     *     call may have been applied
     */
    static <T> T once(Supplier<T> call) throws InterruptedException {
        try {
            return TransactionThread.outside(call);
        } catch (KvException failure) {
            if (Thread.interrupted()) {
                InterruptedException interrupt = new InterruptedException("interrupted during a call to the store");
                interrupt.initCause(failure);
                throw interrupt;
            }
            throw failure;
        }
    }

    /**
     * Retries an idempotent call while the store does not respond.
     *
     * @param continues whether the result is still needed; if not, this method returns empty
     * @throws UnavailableException if there was no response before the deadline
     */
    static <T> Optional<T> again(Supplier<T> call, BooleanSupplier continues, Deadline deadline)
            throws InterruptedException {
        while (true) {
            try {
                return Optional.of(once(call));
            } catch (UnavailableException | OutcomeUnknownException silence) {
                if (deadline.isOver()) {
                    throw silence;
                }
                if (!continues.getAsBoolean()) {
                    return Optional.empty();
                }
            }
            TimeUnit.NANOSECONDS.sleep(deadline.slice(PAUSE).toNanos());
        }
    }
}
