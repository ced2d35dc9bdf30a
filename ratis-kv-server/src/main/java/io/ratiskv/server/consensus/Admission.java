package io.ratiskv.server.consensus;

import java.util.function.Supplier;

/** The leader's decision whether to propose a command. */
public sealed interface Admission {
    /** Asks {@code next} if this admits the command. Nothing stays reserved unless both admit it. */
    default Admission and(Supplier<Admission> next) {
        if (!(this instanceof Granted first)) {
            return this;
        }
        if (first.equals(Granted.FREE)) {
            return next.get();
        }
        Admission second;
        try {
            second = next.get();
        } catch (RuntimeException e) {
            first.release().run();
            throw e;
        }
        if (second instanceof Granted granted) {
            return new Granted(() -> {
                first.release().run();
                granted.release().run();
            });
        }
        first.release().run();
        return second;
    }

    /**
     * @param release frees what was reserved; run exactly once, when the command's entry has been applied or has failed
     */
    record Granted(Runnable release) implements Admission {
        /** For a command that reserves nothing. */
        public static final Granted FREE = new Granted(() -> {});
    }

    /** The command is not proposed, and nothing is reserved. */
    record Refused(Refusal refusal) implements Admission {}
}
