package io.ratiskv.client.internal.local;

import io.ratiskv.client.Transaction;
import io.ratiskv.client.TransactionBody;
import java.util.function.Consumer;

/**
 * A transaction body that the library has built around a function of the application. Hot keys are remembered by
 * the class of that function, because the library's own lambda is the same for all callers.
 */
public record LabeledBody<T>(Class<?> code, TransactionBody<T> body) implements TransactionBody<T> {
    public static TransactionBody<Boolean> withoutResult(Consumer<Transaction> body) {
        return new LabeledBody<>(body.getClass(), tx -> {
            body.accept(tx);
            return true;
        });
    }

    /** Returns the class that identifies the application's code. */
    public static Class<?> codeOf(TransactionBody<?> body) {
        return body instanceof LabeledBody<?> labeled ? labeled.code() : body.getClass();
    }

    @Override
    public T run(Transaction tx) {
        return body.run(tx);
    }
}
