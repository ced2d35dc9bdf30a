package io.ratiskv.client.recipes;

/** Thrown when a step arrives after it was undone. The step must not run, and nothing was changed. */
public final class TooLateException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final String key;

    public TooLateException(String key) {
        super("step '" + key + "' was undone before it arrived");
        this.key = key;
    }

    /** Returns the key of the step. */
    public String key() {
        return key;
    }
}
