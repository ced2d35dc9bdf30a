package io.ratiskv.client.internal.cluster;

import io.ratiskv.client.WriteResult;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Response;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Describes one request: how it is built, where it is sent, and how its response is converted. {@link Cluster#call}
 * builds it on the caller's thread, and converts the response on the network thread.
 *
 * @param <T> the type of the result
 */
public sealed interface Rpc<T> {
    static <T extends WriteResult> Write<T, T> write(Consumer<Request.Builder> body, Class<T> type) {
        return new Write<>(body, type, result -> result, Priority.LIMITED);
    }

    /** Returns a query for the leader. */
    static <T> Query<T> query(
            Consumer<Request.Builder> body, Predicate<Response> isExpected, Function<Response, T> convert) {
        return new Query<>(body, isExpected, convert, Target.LEADER, Priority.LIMITED, Duration.ZERO, Duration.ZERO);
    }

    /** How a request shares the client's resources with the others. */
    enum Priority {
        /** It counts against the limit on calls in flight. */
        LIMITED,
        /** It ignores that limit, and works while the client drains. */
        UNLIMITED,
        /**
         * Nobody has asked for it, and nothing depends on it. It is unlimited, but follows only redirects: it is never
         * retried, affects neither the retry budget nor the throttles, and leaves no unresolved write.
         */
        OPTIONAL
    }

    /** A request that the client's session applies at most once. */
    record Write<R extends WriteResult, T>(
            Consumer<Request.Builder> body, Class<R> type, Function<R, T> convert, Priority priority)
            implements Rpc<T> {
        /** Converts the result further. The function must neither block nor throw. */
        public <U> Write<R, U> map(Function<T, U> next) {
            return new Write<>(body, type, convert.andThen(next), priority);
        }

        public Write<R, T> unlimited() {
            return new Write<>(body, type, convert, Priority.UNLIMITED);
        }

        public Write<R, T> optional() {
            return new Write<>(body, type, convert, Priority.OPTIONAL);
        }
    }

    /** An idempotent request, which needs no session. */
    record Query<T>(
            Consumer<Request.Builder> body,
            Predicate<Response> isExpected,
            Function<Response, T> convert,
            Target target,
            Priority priority,
            Duration pollWait,
            Duration grace)
            implements Rpc<T> {
        public Query<T> to(Target newTarget) {
            return new Query<>(body, isExpected, convert, newTarget, priority, pollWait, grace);
        }

        public Query<T> optional() {
            return new Query<>(body, isExpected, convert, target, Priority.OPTIONAL, pollWait, grace);
        }

        public Query<T> unlimited() {
            return new Query<>(body, isExpected, convert, target, Priority.UNLIMITED, pollWait, grace);
        }

        /** Extends the deadline by the time for which the member holds the request, which is {@link #unlimited}. */
        public Query<T> longPoll(Duration wait) {
            return new Query<>(body, isExpected, convert, target, Priority.UNLIMITED, wait, grace);
        }

        /** Sets how long after the deadline, which ends the retries, a response is still accepted. */
        public Query<T> withGrace(Duration newGrace) {
            return new Query<>(body, isExpected, convert, target, priority, pollWait, newGrace);
        }
    }

    /** The members that may serve a query. */
    record Target(boolean leaderFirst, Optional<String> endpoint) {
        public static final Target LEADER = new Target(true, Optional.empty());
        public static final Target ANY = new Target(false, Optional.empty());

        public static Target only(String endpoint) {
            return new Target(false, Optional.of(endpoint));
        }
    }
}
