package io.ratiskv.spring.internal.listener;

import io.ratiskv.client.ReceivedMessage;
import io.ratiskv.client.RetryLaterException;
import io.ratiskv.client.internal.support.ApplicationCode;
import io.ratiskv.spring.KvErrorHandler;
import io.ratiskv.spring.KvListener;
import java.util.Objects;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Calls the {@link KvErrorHandler} of a listener, and translates its result into an exception for the consumer. */
final class ListenerErrors {
    private static final Logger LOG = LoggerFactory.getLogger(KvListener.class);

    /** Ends the search in a cycle of causes. */
    private static final int CAUSES_MAX = 32;

    /** Every listener has this among the exceptions that are not retried. */
    static final class DeadLetterException extends RuntimeException {
        private static final long serialVersionUID = 1;

        private DeadLetterException(Throwable failure) {
            super("dead-lettered by the error handler", failure, false, false);
        }

        /** This is the start of the dead letter's reason. */
        @Override
        @SuppressWarnings("OverrideThrowableToString") // the class name means nothing to an operator
        public String toString() {
            return String.valueOf(getMessage());
        }
    }

    private ListenerErrors() {}

    /** Returns if the original failure applies; otherwise throws what replaces it. */
    static void consult(KvErrorHandler handler, ReceivedMessage message, Throwable failure) {
        if (Thread.currentThread().isInterrupted() || isNoFailure(failure)) {
            return;
        }
        KvErrorHandler.Action action = ApplicationCode.call(() -> handler.handle(message, failure), own -> {
            if (own instanceof RetryLaterException later) {
                throw later;
            }
            LOG.error("The error handler has failed for message {}; the listener's failure applies", message.id(), own);
            return KvErrorHandler.Action.DEFAULT;
        });
        if (action == KvErrorHandler.Action.DEAD_LETTER) {
            throw new DeadLetterException(failure);
        }
    }

    private static boolean isNoFailure(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(CAUSES_MAX)
                .anyMatch(cause -> cause instanceof RetryLaterException || cause instanceof InterruptedException);
    }
}
