package io.ratiskv.jepsen.nemesis;

/** Thrown by a fault that itself observes a violated guarantee. It makes the run invalid, not only inconclusive. */
public final class GuaranteeViolationException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    GuaranteeViolationException(String sentence) {
        super(sentence);
    }
}
