package io.ratiskv.client.recipes;

/**
 * Thrown when a lock or leadership was lost, or was at risk so that its task was cancelled. Either the lease could not
 * be renewed or the process paused for too long. Actions that the task took before it noticed may have taken effect.
 */
public final class LockLostException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final String name;
    private final long fence;

    /**
     * Creates the exception.
     *
     * @param message what happened; it is appended to the name and the fencing token
     */
    public LockLostException(String name, long fence, String message) {
        super("'" + name + "' (fence " + fence + ") " + message);
        this.name = name;
        this.fence = fence;
    }

    LockLostException(String name, long fence, String message, Exception cause) {
        super("'" + name + "' (fence " + fence + ") " + message, cause);
        this.name = name;
        this.fence = fence;
    }

    /** Returns the name of the lock. */
    public String name() {
        return name;
    }

    /** Returns the fencing token with which the lock was held. */
    public long fence() {
        return fence;
    }
}
