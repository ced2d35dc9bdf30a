package io.ratiskv.server.tls;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs connections that are rejected before authentication. Any client can cause these without limit, so logging is
 * rate-limited per reason: the first line is written immediately, and then at most one every ten seconds, with the
 * number of suppressed lines.
 *
 * <p>Thread-safe.
 */
public final class RefusalLog {
    static final Duration AGAIN_AFTER = Duration.ofSeconds(10);

    private static final Logger LOG = LoggerFactory.getLogger(RefusalLog.class);

    /** Explanations are truncated to this length, because they may contain text from the client. */
    private static final int WHY_MAX = 400;

    private final LongSupplier nanoTime;
    private final Map<String, Line> last = new HashMap<>();

    private record Line(long nanos, long withoutLine) {}

    RefusalLog(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /**
     * Logs a rejected connection.
     *
     * @param reason one of a small, fixed set
     * @param address the peer's address
     * @param why the explanation for the log
     */
    public void refused(String reason, String address, String why) {
        long now = nanoTime.getAsLong();
        long others;
        synchronized (last) {
            Line before = last.get(reason);
            if (before != null && now - before.nanos() < AGAIN_AFTER.toNanos()) {
                last.put(reason, new Line(before.nanos(), before.withoutLine() + 1));
                return;
            }
            others = before == null ? 0 : before.withoutLine();
            last.put(reason, new Line(now, 0));
        }
        LOG.warn(
                "Refused {} ({}): {}{}",
                address,
                reason,
                printable(why),
                others == 0 ? "" : ". So were " + others + " others since the last such line");
    }

    private static String printable(String why) {
        String begin = why.length() <= WHY_MAX ? why : why.substring(0, WHY_MAX) + "...";
        return begin.replaceAll("\\p{Cntrl}", "?");
    }
}
