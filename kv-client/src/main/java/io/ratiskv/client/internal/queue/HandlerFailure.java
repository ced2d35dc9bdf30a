package io.ratiskv.client.internal.queue;

import io.ratiskv.client.ErrorDetail;
import io.ratiskv.client.KvException;
import io.ratiskv.client.NoBindingException;
import io.ratiskv.client.ProtocolMismatchException;
import io.ratiskv.client.internal.cluster.Call;
import io.ratiskv.client.internal.support.ApplicationCode;
import io.ratiskv.client.internal.support.Refusals;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.UndeclaredThrowableException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;

/** Classifies an exception from a handler or from its commit by the exception and its causes. Immutable. */
final class HandlerFailure {
    /** Ends the search in a cycle of causes. */
    private static final int CAUSES_MAX = 32;

    /** Outermost first, without the leading wrappers that carry no information of their own. */
    private final List<Throwable> chain = new ArrayList<>();

    HandlerFailure(Throwable thrown) {
        Throwable next = thrown;
        for (int i = 0; next != null && i < CAUSES_MAX && !chain.contains(next); i++) {
            if (!chain.isEmpty() || !isWrapper(next) || i == CAUSES_MAX - 1) {
                chain.add(next);
            }
            next = next.getCause();
        }
    }

    private static boolean isWrapper(Throwable thrown) {
        return thrown.getCause() != null
                && (thrown instanceof CompletionException
                        || thrown instanceof ExecutionException
                        || thrown instanceof InvocationTargetException
                        || thrown instanceof UndeclaredThrowableException);
    }

    Throwable exception() {
        return chain.get(0);
    }

    <T> Optional<T> find(Class<T> type) {
        return chain.stream().filter(type::isInstance).map(type::cast).findFirst();
    }

    boolean isAnyOf(List<Class<? extends Throwable>> types) {
        return types.stream().anyMatch(type -> find(type).isPresent());
    }

    /**
     * The error of the store that is to blame instead of the message: no leader, no space, a full target queue, a topic
     * without bindings, refused credentials, or an incomplete upgrade. To the consumer, another client is an external
     * system like a database, whose errors count as failures.
     *
     * @param client the scheduler of the consumer's client
     */
    Optional<KvException> transientError(Object client) {
        if (chain.stream().anyMatch(cause -> cause instanceof KvException && Call.isOfOtherClient(cause, client))) {
            return Optional.empty();
        }
        return find(KvException.class)
                .filter(error -> OpenConsumer.isTransient(error)
                        || Refusals.isOfCredentials(error)
                        || error instanceof ProtocolMismatchException
                        || (error instanceof NoBindingException
                                && error.detail().kind() != ErrorDetail.Kind.UNMATCHED_ROUTING_KEY));
    }

    /** The exception and those of its causes that add information. */
    String reason() {
        StringBuilder reason = new StringBuilder(describe(exception()));
        for (Throwable cause : chain.subList(1, chain.size())) {
            String text = describe(cause);
            if (reason.indexOf(text) < 0) {
                reason.append("; caused by ").append(text);
            }
        }
        return reason.toString();
    }

    private static String describe(Throwable thrown) {
        return ApplicationCode.call(
                thrown::toString,
                unprintable -> thrown.getClass().getName() + ", whose message throws "
                        + unprintable.getClass().getName());
    }
}
