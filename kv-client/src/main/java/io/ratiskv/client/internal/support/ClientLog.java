package io.ratiskv.client.internal.support;

/** Holds the client's logger. Applications configure it by name, so the name does not follow the internal packages. */
public final class ClientLog {
    public static final System.Logger LOG = System.getLogger("io.ratiskv.client");

    private ClientLog() {}
}
