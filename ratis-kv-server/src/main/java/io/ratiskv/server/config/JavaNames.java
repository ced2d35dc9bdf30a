package io.ratiskv.server.config;

import java.security.Security;
import org.jspecify.annotations.Nullable;

/**
 * Shortens the JVM's DNS cache to one second and disables its negative cache. A restarted member may have a new
 * address, and while it is down its name may not resolve. By default, the JVM caches addresses for 30 s and failures
 * for 10 s, during which a leader could not reach such a member. The system property for failures has no effect,
 * because every JDK sets the security property to 10, and that takes precedence.
 */
public final class JavaNames {
    static final String KEPT = "networkaddress.cache.ttl";
    static final String FAILURES_KEPT = "networkaddress.cache.negative.ttl";
    static final String KEPT_FLAG = "sun.net.inetaddr.ttl";
    static final String FAILURES_KEPT_FLAG = "sun.net.inetaddr.negative.ttl";
    private static final String SECONDS = "1";
    private static final String FAILURES_SECONDS = "0";
    private static final String JDK_FAILURES_SECONDS = "10";

    private JavaNames() {}

    /**
     * Applies the cache settings, but keeps values that are already set, except for the JDK's default of 10. Must be
     * called before the first name is resolved.
     */
    public static void lookUpOften() {
        if (Security.getProperty(KEPT) == null) {
            Security.setProperty(KEPT, System.getProperty(KEPT_FLAG, SECONDS));
        }
        @Nullable String failures = Security.getProperty(FAILURES_KEPT);
        if (failures == null || failures.equals(JDK_FAILURES_SECONDS)) {
            Security.setProperty(FAILURES_KEPT, System.getProperty(FAILURES_KEPT_FLAG, FAILURES_SECONDS));
        }
    }
}
