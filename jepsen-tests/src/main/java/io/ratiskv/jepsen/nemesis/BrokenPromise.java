package io.ratiskv.jepsen.nemesis;

/** Thrown by a fault that itself observes a violated guarantee. It makes the run invalid, not only inconclusive. */
public final class BrokenPromise extends RuntimeException {
    private static final long serialVersionUID = 1L;

    BrokenPromise(String sentence) {
        super(sentence);
    }
}
