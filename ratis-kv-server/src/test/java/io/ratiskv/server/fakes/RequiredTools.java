package io.ratiskv.server.fakes;

import org.opentest4j.AssertionFailedError;
import org.opentest4j.TestAbortedException;

/** Skips a test that lacks an external program, or fails it if the environment variable {@code CI} is set. */
public final class RequiredTools {
    private RequiredTools() {}

    public static void require(boolean isPresent, String reason) {
        if (!isPresent) {
            missing(reason);
        }
    }

    public static boolean areEnforced() {
        return System.getenv("CI") != null;
    }

    /** Ends the test. */
    public static void missing(String reason) {
        missing(reason, areEnforced());
    }

    static void missing(String reason, boolean isEnforced) {
        if (isEnforced) {
            throw new AssertionFailedError("CI skips no test for lack of a tool (see .ci/run): " + reason);
        }
        throw new TestAbortedException(reason);
    }
}
