package io.ratiskv.server.config;

import java.io.ObjectInputFilter;

/**
 * Filters the serialized Java objects that this process accepts. Ratis sends exceptions in this form, on a port without
 * authentication: only exceptions and the types that they consist of are accepted.
 */
public final class ReceivedObjects {
    static final String FILTER = String.join(
            ";",
            "maxdepth=64;maxrefs=10000;maxarray=10000;maxbytes=1048576",
            "org.apache.ratis.**;io.ratiskv.server.**",
            "java.lang.*;java.io.*;java.nio.channels.*;java.util.concurrent.*",
            "java.net.ConnectException;java.net.SocketException;java.net.SocketTimeoutException",
            "java.net.UnknownHostException;java.net.NoRouteToHostException",
            "java.util.ArrayList;java.util.Collections$*;java.util.NoSuchElementException",
            "!*");

    private ReceivedObjects() {}

    /**
     * Installs the filter for the whole process, unless {@code -Djdk.serialFilter} has set one. Must be called before
     * anything is received.
     */
    public static void letInExceptionsOnly() {
        if (ObjectInputFilter.Config.getSerialFilter() == null) {
            ObjectInputFilter.Config.setSerialFilter(ObjectInputFilter.Config.createFilter(FILTER));
        }
    }
}
