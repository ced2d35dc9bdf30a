package io.ratiskv.server.config;

import io.ratiskv.protocol.units.Units;
import java.util.List;

/**
 * Settings for batching writes into log entries.
 *
 * @param maxBatchBytes a batch is closed when the next command would make it larger than this
 * @param maxBatchCommands the maximum number of commands in one entry
 * @param batchesInFlight the maximum number of entries that are proposed but not yet applied
 * @param busyBatchesInFlight likewise while they mostly wait for processors and disks
 * @param maxPendingBytes the maximum size of writes that are accepted but not yet applied; further writes are rejected
 *     with a retry delay
 */
public record ProposerConfig(
        long maxBatchBytes, int maxBatchCommands, int batchesInFlight, int busyBatchesInFlight, long maxPendingBytes) {
    // Allowance for the batch header, write ids and field tags around the commands.
    private static final long ENTRY_HEADROOM_BYTES = 64L << 10;

    // Enough entries to keep processors and disks busy. More would only be a queue that no write can overtake.
    private static final int BUSY_BATCHES_IN_FLIGHT = 4;

    static final Setting<Long> MAX_BATCH_BYTES = Setting.bytes(
            "proposer.max-batch-bytes",
            1L << 20,
            4L << 10,
            2L << 20,
            "Maximum size of the commands in one log entry. A larger command gets an entry of its own.");

    static final Setting<Integer> MAX_BATCH_COMMANDS = Setting.count(
            "proposer.max-batch-commands", 4_096, 1, 65_536, "Maximum number of commands in one log entry.");

    static final Setting<Integer> BATCHES_IN_FLIGHT = Setting.count(
            "proposer.batches-in-flight",
            16,
            1,
            64,
            "Maximum number of entries that are proposed but not yet applied. Unless this is set, the leader"
                    + " uses more than four only while they mostly wait for the network. A lower value produces"
                    + " larger batches.");

    static final Setting<Long> MAX_PENDING_BYTES = Setting.bytes(
            "proposer.max-pending-bytes",
            64L << 20,
            4L << 20,
            4L << 30,
            "Maximum size of the writes that are accepted but not yet applied. Further writes are"
                    + " rejected with a retry delay.");

    static final List<Setting<?>> SETTINGS =
            List.of(MAX_BATCH_BYTES, MAX_BATCH_COMMANDS, BATCHES_IN_FLIGHT, MAX_PENDING_BYTES);

    static ProposerConfig from(Settings settings) {
        return new ProposerConfig(
                settings.get(MAX_BATCH_BYTES),
                settings.get(MAX_BATCH_COMMANDS),
                settings.get(BATCHES_IN_FLIGHT),
                settings.isDefault(BATCHES_IN_FLIGHT) ? BUSY_BATCHES_IN_FLIGHT : settings.get(BATCHES_IN_FLIGHT),
                settings.get(MAX_PENDING_BYTES));
    }

    static void check(Settings settings, Problems problems) {
        Setting<Long> request = LimitsConfig.MAX_REQUEST_BYTES;
        if (settings.have(MAX_BATCH_BYTES, request)) {
            long largest = Math.max(settings.get(MAX_BATCH_BYTES), settings.get(request)) + ENTRY_HEADROOM_BYTES;
            problems.check(
                    largest <= RaftConfig.ENTRY_BYTES_MAX,
                    "the larger of " + MAX_BATCH_BYTES + " and " + request + " must leave space for "
                            + Units.exactBytes(ENTRY_HEADROOM_BYTES) + " in an entry of the log, which holds at most "
                            + Units.exactBytes(RaftConfig.ENTRY_BYTES_MAX));
        }
        if (settings.have(MAX_PENDING_BYTES, request)) {
            problems.check(
                    settings.get(MAX_PENDING_BYTES) >= settings.get(request),
                    MAX_PENDING_BYTES + " must be at least " + request);
        }
    }
}
