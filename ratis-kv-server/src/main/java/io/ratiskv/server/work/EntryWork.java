package io.ratiskv.server.work;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts the work of the entry that is being applied, and from log format 9 on limits it. The unit is a byte: a charge
 * is about the heap that the work needs, and the fixed part for each row also stands for its time.
 *
 * <ul>
 *   <li>A command that can be rolled back is refused as soon as it exceeds the {@link #BUDGET}.
 *   <li>Once the commands of an entry have used a {@link #SHARE}, the leader proposes the others again.
 *   <li>Work that cannot be refused stops after a share of its own, and continues in the next entry. Each kind has one,
 *       so that none starves another.
 * </ul>
 *
 * <p>Other values of the constants need a new log format. Thread: the writer.
 */
public final class EntryWork {
    private static final Logger LOG = LoggerFactory.getLogger(EntryWork.class);

    /** Admits a scan of 1,000,000 keys with 64 MiB, and a delete of 100,000 short keys with 64 MiB of values. */
    public static final long BUDGET = 192L << 20;

    /** About a tenth of a second. */
    public static final long SHARE = 8L << 20;

    /** For a row that is looked at, whether or not it exists, in addition to its key and value. */
    public static final int ROW_READ = 128;

    /** For a row that is changed, in addition to the copies of its key and value. */
    public static final int ROW_CHANGED = 512;

    /** For the search with which a scan begins. */
    public static final int SCAN = 1_024;

    /** An entry is logged at this much work, because the JVM names none when it exits for lack of memory. */
    private static final long LOGGED_FROM = 32L << 20;

    private long budget = BUDGET;
    private long share = SHARE;

    private long index;
    private boolean isLimited;
    private long total;
    private long commandsFrom;
    private long refusedAbove = Long.MAX_VALUE;
    private long shareEnd;

    /** @param limited whether the store has log format 9 or later, this entry included */
    public void beginEntry(long entryIndex, boolean limited) {
        index = entryIndex;
        isLimited = limited;
        total = 0;
        beginShare();
    }

    /** Whether this object limits the entry. If not, the constants of the older formats do. */
    public boolean isLimited() {
        return isLimited;
    }

    /** @param used see {@link #ofCommands}; not 0 if the entry was interrupted between two steps */
    public void beginCommands(long used) {
        commandsFrom = total - used;
    }

    /** The work of the entry's commands so far; 0 if it is not limited. */
    public long ofCommands() {
        return isLimited ? total - commandsFrom : 0;
    }

    /** Whether the entry executes a further command. */
    public boolean takesCommand() {
        return ofCommands() < share;
    }

    /** Begins work that can be rolled back, and is therefore refused beyond the budget. */
    public void beginRefusable() {
        refusedAbove = isLimited ? total + budget : Long.MAX_VALUE;
    }

    /** Begins work that cannot be refused. What can be postponed stops when {@link #hasShare} returns false. */
    public void beginShare() {
        refusedAbove = Long.MAX_VALUE;
        shareEnd = total + share;
    }

    public boolean hasShare() {
        return !isLimited || total < shareEnd;
    }

    /** @throws TooMuchWorkException only after {@link #beginRefusable} */
    public void charge(long work) {
        if (total < LOGGED_FROM && total + work >= LOGGED_FROM) {
            LOG.info("Entry {} needs much work to apply.", index);
        }
        total += work;
        if (total > refusedAbove) {
            throw new TooMuchWorkException();
        }
    }

    /** Charges the entry, but not the running command, for work that has had a budget of its own. */
    public void chargeEntry(long work) {
        if (refusedAbove != Long.MAX_VALUE) {
            refusedAbove += work;
        }
        charge(work);
    }

    public long budget() {
        return budget;
    }

    /** All work of the current or last entry. */
    public long total() {
        return total;
    }

    /** For tests, which reach smaller limits with less data. */
    public void scaleDown(int divisor) {
        budget = BUDGET / divisor;
        share = SHARE / divisor;
    }
}
