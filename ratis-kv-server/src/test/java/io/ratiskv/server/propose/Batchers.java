package io.ratiskv.server.propose;

import io.ratiskv.server.command.LogFormats;
import io.ratiskv.server.consensus.Admission;
import io.ratiskv.server.consensus.LogClock;
import io.ratiskv.server.consensus.ReplicatedLog;
import io.ratiskv.server.runtime.Alarm;
import java.util.function.LongSupplier;

/** Creates batchers and their parts for tests without a whole member. */
public final class Batchers {
    /** Admits every write, at the least cost. */
    public static final WriteFacts NO_FACTS = new WriteFacts(
            command -> Admission.Granted.FREE, () -> send -> 1, id -> 1, () -> "", status -> false, () -> null);

    private Batchers() {}

    public static WriteBatcher plain(
            ReplicatedLog log,
            LogClock clock,
            BatchLimits limits,
            ProposeThread propose,
            LongSupplier nanoTime,
            WriteFacts facts) {
        return new WriteBatcher(
                log,
                clock,
                limits,
                propose,
                nanoTime,
                WriteObserver.NONE,
                openGate(LogFormats.OURS),
                facts,
                Alarm.NONE);
    }

    /** A gate that allows every format this build knows, for use where there is no other member. */
    public static FormatGate openGate(LogFormats formats) {
        return new FormatGate(formats, formats::newest, formats::newest);
    }
}
