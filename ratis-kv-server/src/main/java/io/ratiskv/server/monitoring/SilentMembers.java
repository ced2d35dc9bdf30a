package io.ratiskv.server.monitoring;

import io.ratiskv.server.consensus.MemberId;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs followers that do not respond to this leader: once when that starts, once per minute, and once when it ends.
 * Ratis and gRPC log every failed attempt, many per second and with stack traces; {@code logback.xml} suppresses those.
 *
 * <p>Thread: {@code timer}.
 */
public final class SilentMembers {
    static final Duration AGAIN_AFTER = Duration.ofMinutes(1);
    private static final Logger LOG = LoggerFactory.getLogger(SilentMembers.class);

    private final Supplier<Map<String, Long>> silencesMillis;
    private final long silentMillis;
    private final LongSupplier nanoTime;
    // One entry for each unresponsive follower.
    private final Map<String, Silence> silent = new HashMap<>();

    private record Silence(long sinceNanos, long loggedNanos) {}

    /**
     * @param silencesMillis the time since each follower last responded, by Raft id; empty if this member is not the
     *     leader
     * @param silentAfter the time after which a follower is logged; longer than a busy follower needs to respond
     */
    public SilentMembers(Supplier<Map<String, Long>> silencesMillis, Duration silentAfter, LongSupplier nanoTime) {
        this.silencesMillis = silencesMillis;
        this.silentMillis = silentAfter.toMillis();
        this.nanoTime = nanoTime;
    }

    /** Called twice a second. */
    public void check() {
        Map<String, Long> silences = silencesMillis.get();
        silent.keySet().retainAll(silences.keySet());
        long now = nanoTime.getAsLong();
        long answering =
                1 + silences.values().stream().filter(ms -> ms < silentMillis).count();
        silences.forEach((id, ms) -> {
            Silence before = silent.get(id);
            if (ms < silentMillis) {
                if (before != null) {
                    silent.remove(id);
                    // Logged at the same level as the warning that it resolves.
                    LOG.warn(
                            "Member {} is responding to this leader again, after {} s.",
                            MemberId.nameOf(id),
                            seconds(now - before.sinceNanos()));
                }
            } else if (before == null || now - before.loggedNanos() >= AGAIN_AFTER.toNanos()) {
                long since = before == null ? now - Duration.ofMillis(ms).toNanos() : before.sinceNanos();
                silent.put(id, new Silence(since, now));
                LOG.warn(
                        "Member {} has not responded to this leader for {} s; {} of {} members are responding.",
                        MemberId.nameOf(id),
                        seconds(now - since),
                        answering,
                        silences.size() + 1);
            }
        });
    }

    private static long seconds(long nanos) {
        return Duration.ofNanos(nanos).toSeconds();
    }
}
