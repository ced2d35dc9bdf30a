package io.ratiskv.server;

import io.ratiskv.server.live.LiveQuotaFacts;
import io.ratiskv.server.live.SpaceMonitor;
import io.ratiskv.server.propose.FormatGate;
import io.ratiskv.server.propose.ProposeThread;
import io.ratiskv.server.propose.WriteBatcher;
import io.ratiskv.server.quota.StorageAdmission;
import io.ratiskv.server.runtime.AlarmClock;
import io.ratiskv.server.runtime.Stops;
import io.ratiskv.server.runtime.Threads;
import io.ratiskv.server.upkeep.MemberFormats;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;

/** Holds the services on the write path: the log format gate, the batcher, and the space and quota checks. */
record WriteServices(FormatGate formats, WriteBatcher writes, SpaceMonitor space, StorageAdmission quotas) {
    static WriteServices open(CoreServices on) {
        FormatGate formats = MemberFormats.gate(
                on.parts().formats(), on.member().state(), on.config().raft().logFormat());
        AlarmClock writesDue = on.alarm(System::nanoTime);
        WriteBatcher writes = new WriteBatcher(
                on.log(),
                on.clock(),
                Conversions.batches(on.config()),
                proposeThread(on.stops()),
                System::nanoTime,
                on.observers().writes(),
                formats,
                writesDue);
        writesDue.runs("time out writes", writes::tick);
        on.stops().push(writes::close);
        SpaceMonitor space = new SpaceMonitor(
                on.config().storage(),
                on.config().queue().maxMessages(Runtime.getRuntime().maxMemory()),
                on.preGroup().directory().root(),
                on.member(),
                on.faults());
        on.stops().push(space::close);
        StorageAdmission quotas =
                new StorageAdmission(new LiveQuotaFacts(on.member().state()));
        writes.admitWith(command -> quotas.admit(command).and(() -> space.admitMessages(command, formats.inUse())));
        return new WriteServices(formats, writes, space, quotas);
    }

    private static ProposeThread proposeThread(Stops stops) {
        ScheduledExecutorService executor = Executors.newSingleThreadScheduledExecutor(Threads.named("propose"));
        stops.push(executor::shutdown);
        return ProposeThread.of(executor);
    }
}
