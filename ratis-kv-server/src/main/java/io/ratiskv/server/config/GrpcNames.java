package io.ratiskv.server.config;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes Raft's connections resolve host names for every connection attempt. By default, gRPC caches an address for 30
 * s, in addition to the JVM's own cache, and resolves it when a connection breaks. At that moment the name of a
 * restarted pod often still has the old address, so the new one would not be seen for half a minute.
 */
public final class GrpcNames {
    /** A system property that gRPC reads. The JDK's settings of the same name are security properties. */
    static final String KEPT_SECONDS = "networkaddress.cache.ttl";

    private static final Logger LOG = LoggerFactory.getLogger(GrpcNames.class);

    private GrpcNames() {}

    /**
     * Disables gRPC's address cache, unless the property is already set. Must be called before the first connection.
     */
    public static void lookUpAtEachConnect() {
        String chosen = System.getProperty(KEPT_SECONDS);
        if (chosen == null) {
            System.setProperty(KEPT_SECONDS, "0");
        } else {
            LOG.info("Raft's connections cache resolved host names for {} s, as set by -D{}.", chosen, KEPT_SECONDS);
        }
    }
}
