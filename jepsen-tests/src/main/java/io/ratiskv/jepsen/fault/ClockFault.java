package io.ratiskv.jepsen.fault;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;

/**
 * Changes the clocks of a running member. The member must have been started with {@link #library} preloaded and with
 * {@link #variables}. The monotonic clock, on which elections and leases depend, never goes back; the wall clock may.
 *
 * <p>Thread-safe.
 */
public final class ClockFault {
    // As in clockfault.c: a generation, two plans of two lines (wall, monotonic) of three numbers each, two counters.
    private static final int GENERATION = 0;
    private static final int PLANS = 1;
    private static final int LINE = 3;
    private static final int PLAN = 2 * LINE;
    private static final int READINGS = PLANS + 2 * PLAN;
    private static final int RATE_ONE = 1 << 20;

    private final SharedPage page;
    private final long[] wall = new long[LINE];
    private final long[] mono = new long[LINE];

    /** Creates correct clocks. The member and this JVM share the file. */
    public ClockFault(Path file) {
        page = new SharedPage(file);
        publish();
    }

    /** The library to preload. */
    public static Path library() {
        return NativeCode.library("clockfault.c");
    }

    /** What the library reads. */
    public Map<String, String> variables() {
        return Map.of("RKV_CLOCK", page.file().toString());
    }

    /** The wall clock jumps by so much, forward or back. */
    public synchronized void stepWall(Duration by) {
        wall[0] += by.toNanos();
        publish();
    }

    /** The monotonic clock jumps ahead, as after a machine slept. */
    public synchronized void stepMonotonic(Duration ahead) {
        if (ahead.isNegative()) {
            throw new IllegalArgumentException("the monotonic clock never goes back");
        }
        mono[0] += ahead.toNanos();
        publish();
    }

    /** Both clocks run at this rate from now on; 1 is right. */
    public synchronized void drift(double rate) {
        if (!(rate > 0 && rate < 100)) {
            throw new IllegalArgumentException("invalid clock rate: " + rate);
        }
        turn(wall, wallNanos(), rate);
        turn(mono, System.nanoTime(), rate);
        publish();
    }

    /** Restores the normal rate and the correct wall clock. The monotonic clock keeps its lead. */
    public synchronized void heal() {
        turn(mono, System.nanoTime(), 1);
        java.util.Arrays.fill(wall, 0);
        // A clock that was slow catches up with a jump forward.
        mono[0] = Math.max(0, mono[0]);
        publish();
    }

    /** Returns how often the member has read a skewed clock. */
    public long falseReadings() {
        return page.get(READINGS) + page.get(READINGS + 1);
    }

    // What it has gained so far becomes part of the offset: a change of rate is no jump.
    private static void turn(long[] line, long now, double rate) {
        line[0] += (long) ((now - line[1]) * (line[2] / (double) RATE_ONE));
        line[1] = now;
        line[2] = Math.round((rate - 1) * RATE_ONE);
    }

    // Writes the inactive plan and then activates it, so that the member never sees a partial update.
    private synchronized void publish() {
        long next = page.get(GENERATION) + 1;
        int at = PLANS + (int) (next & 1) * PLAN;
        for (int i = 0; i < LINE; i++) {
            page.set(at + i, wall[i]);
            page.set(at + LINE + i, mono[i]);
        }
        page.set(GENERATION, next);
    }

    private static long wallNanos() {
        Instant now = Instant.now();
        return now.getEpochSecond() * 1_000_000_000L + now.getNano();
    }
}
