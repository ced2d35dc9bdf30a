package io.ratiskv.server.fakes;

import java.util.Optional;
import org.opentest4j.AssertionFailedError;
import org.opentest4j.TestAbortedException;

/**
 * Declares that a test needs an external program or a privilege. Without it, the test is skipped, or fails if the
 * environment variable {@code CI} is set. In the basic tier, which needs only a JDK, such a test always fails.
 */
public final class RequiredTools {
    private RequiredTools() {}

    public static void require(boolean isPresent, String reason) {
        require(isPresent, reason, System.getProperty("tests.tier", "all"), areEnforced());
    }

    /** Ends the test if there is a reason why the tool is unavailable. */
    public static void require(Optional<String> unavailable) {
        require(unavailable.isEmpty(), unavailable.orElse("the tool is installed here, but not everywhere"));
    }

    /** Ends the test. */
    public static void missing(String reason) {
        require(false, reason);
    }

    public static boolean areEnforced() {
        return System.getenv("CI") != null;
    }

    static void require(boolean isPresent, String reason, String tier, boolean isEnforced) {
        if (tier.equals("basic")) {
            throw new AssertionFailedError("A test that needs more than a JDK belongs in the extended tier (see"
                    + " CONTRIBUTING.md). It could end with: " + reason);
        }
        if (isPresent) {
            return;
        }
        if (isEnforced) {
            throw new AssertionFailedError("CI skips no test for lack of a tool (see .ci/run): " + reason);
        }
        throw new TestAbortedException(reason);
    }
}
