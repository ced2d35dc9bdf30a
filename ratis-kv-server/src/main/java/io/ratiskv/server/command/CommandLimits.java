package io.ratiskv.server.command;

import io.ratiskv.protocol.Protocol;
import io.ratiskv.protocol.settings.Settings;
import io.ratiskv.server.config.LimitsConfig;
import io.ratiskv.server.config.ServerConfig;

/**
 * Size limits on the parts of a request.
 *
 * @param keyBytesMax the longest key or range end
 * @param valueBytesMax the longest value
 * @param txnOperationsMax the length of the longest of a transaction's three lists; a nested transaction gets the
 *     remainder
 * @param commitOperationsMax the length of each list of an optimistic commit
 */
public record CommandLimits(int keyBytesMax, int valueBytesMax, int txnOperationsMax, int commitOperationsMax) {
    /** The longest value that an add writes: a sign and 19 digits. */
    public static final int SUM_BYTES_MAX = 20;

    /**
     * The limits of every build, and the only ones that {@code apply} uses: a configurable limit would make members
     * diverge. A member may enforce lower limits before it proposes.
     */
    public static final CommandLimits PROTOCOL = new CommandLimits(16 * 1024, 3 * 1024 * 1024, 1_024, 16_384);

    /** Returns the limits of a member with these settings. */
    public static CommandLimits of(Settings settings) {
        return new CommandLimits(
                settings.get(LimitsConfig.MAX_KEY_BYTES),
                settings.get(LimitsConfig.MAX_REQUEST_BYTES).intValue(),
                settings.get(LimitsConfig.MAX_TXN_OPERATIONS),
                Protocol.COMMIT_OPERATIONS_MAX);
    }

    public static CommandLimits defaults() {
        return of(ServerConfig.DEFAULTS);
    }
}
