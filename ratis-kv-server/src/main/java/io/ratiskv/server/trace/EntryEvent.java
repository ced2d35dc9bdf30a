package io.ratiskv.server.trace;

import jdk.jfr.Category;
import jdk.jfr.DataAmount;
import jdk.jfr.Description;
import jdk.jfr.Event;
import jdk.jfr.Label;
import jdk.jfr.Name;
import jdk.jfr.StackTrace;
import jdk.jfr.Timespan;

/** Records the completion of an entry that this member proposed. Times are in nanoseconds; 0 means unknown. */
@Name("ratiskv.Entry")
@Label("Entry")
@Category("ratis-kv")
@Description("A log entry that this member proposed, from the arrival of its oldest write until its" + " responses")
@StackTrace(false)
public final class EntryEvent extends Event {
    @Label("Writes")
    public int writes;

    @DataAmount
    @Label("Size")
    public long bytes;

    @Timespan
    @Label("Time until proposed")
    public long queue;

    @Timespan
    @Label("Time until on this member's disk")
    public long durable;

    @Timespan
    @Label("Time until next to be applied")
    public long committed;

    @Timespan
    @Label("Applying")
    public long applying;

    @Timespan
    @Label("Altogether")
    public long total;

    @Label("Applied")
    public boolean applied;

    @Label("Trace parent of the oldest write")
    public String traceParent = "";
}
