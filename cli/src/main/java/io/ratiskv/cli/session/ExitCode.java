package io.ratiskv.cli.session;

/** The exit codes of kvctl. Scripts rely on these numbers. */
public final class ExitCode {
    public static final int OK = 0;
    /** Negative result: no such key, a comparison failed, members differ, or a member is down. */
    public static final int NO = 1;
    /** The command line, a file or a value is invalid; nothing was done. */
    public static final int USAGE = 2;
    /**
     * The cluster did not respond in time or temporarily rejected the request. It is safe to retry, and nothing was
     * done, except perhaps a membership change.
     */
    public static final int UNAVAILABLE = 3;
    /**
     * The connection was lost after a write was sent, so it may or may not have been applied; or the command was partly
     * completed.
     */
    public static final int UNKNOWN = 4;
    /** The store rejected the request, or it is too large. Retrying it unchanged will not help. */
    public static final int REJECTED = 5;
    /** A problem with a port, file or process on this machine. */
    public static final int LOCAL = 6;
    /** A lock, leadership or lease was lost while it was needed. */
    public static final int LOST = 7;
    /** An internal error in kvctl or a member. */
    public static final int FAULT = 70;

    private ExitCode() {}
}
