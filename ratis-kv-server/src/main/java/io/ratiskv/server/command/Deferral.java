package io.ratiskv.server.command;

import java.util.Collections;
import java.util.List;

/**
 * Stands for the response to a command that its entry had no budget left for. The command has had no effect, not even
 * on its session, and the leader proposes it again.
 */
public final class Deferral {
    private static final byte[] RESPONSE = {};

    private Deferral() {}

    public static List<byte[]> of(int commands) {
        return Collections.nCopies(commands, RESPONSE);
    }

    /** Every real response has a body, and therefore a byte. */
    public static boolean is(byte[] response) {
        return response.length == 0;
    }
}
