package io.ratiskv.server.raft.workaround;

import io.ratiskv.server.raft.disk.SnapshotArchive;
import io.ratiskv.server.raft.disk.SnapshotArchive.Stored;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Retains the files that followers still need to catch up: the snapshot that is being sent to them, and the log after
 * it.
 *
 * <p>Ratis 3.3.1 retains neither. Under steady writes, new snapshots would delete the files of each transfer, or the
 * log would start too late when the transfer ends, and the transfer would be useless.
 *
 * <p>Retention is bounded. A follower loses its claim if it does not respond for {@link #SILENCE_MAX}, if the log
 * retained for it exceeds {@link Bounds}, or if this member is short of disk space; it then receives a newer snapshot.
 * All followers that catch up at the same time receive the same snapshot, so at most one is retained besides the
 * newest.
 *
 * <p>Tests: {@code CatchUpRetentionTest}, {@code FillUnderWritesIT}. Can go when Ratis retains what it sends.
 *
 * <p>Thread: any. Log appenders claim; snapshots and log are deleted on {@code snapshot}.
 */
public final class CatchUpRetention {
    private static final Logger LOG = LoggerFactory.getLogger(CatchUpRetention.class);

    /** Longer than the 24 s that Ratis waits for the response to a snapshot chunk. */
    static final Duration SILENCE_MAX = Duration.ofSeconds(30);

    private final SnapshotArchive archive;
    private final Bounds bounds;
    private final LongUnaryOperator logBytesFrom;
    // At most one for each follower. Guarded by this.
    private final Set<Claim> claims = new LinkedHashSet<>();
    private boolean diskIsShort;

    /**
     * How much log is kept for followers at most.
     *
     * @param entries Ratis remembers something of each in the heap
     * @param bytes or twice the size of the newest snapshot, if that is more: then sending that one is less work
     */
    public record Bounds(long entries, long bytes) {}

    /** How far a follower is, as the leader knows. */
    public interface Follower {
        String name();

        /** The first entry that it may lack. */
        long lacksFrom();

        Duration silence();
    }

    /** @param logBytesFrom what the log takes on disk from an entry on */
    public CatchUpRetention(SnapshotArchive archive, Bounds bounds, LongUnaryOperator logBytesFrom) {
        this.archive = archive;
        this.bounds = bounds;
        this.logBytesFrom = logBytesFrom;
    }

    /** Of one log appender, for its follower. Claims nothing until a snapshot is to be sent. */
    public Claim claim(Follower follower) {
        return new Claim(follower);
    }

    /** While the disk runs short nothing is kept for others. */
    public synchronized void diskIsShort(boolean now) {
        diskIsShort = now;
    }

    /**
     * Returns the entry up to which the log may be dropped.
     *
     * @param wanted the entry up to which it would be dropped if no follower were catching up
     * @param last the newest applied entry
     */
    public synchronized long droppable(long wanted, long last) {
        long droppable = wanted;
        for (Claim claim : List.copyOf(claims)) {
            // Also retain the previous entry, which the follower is asked to match.
            long needed = claim.neededFrom() - 1;
            if (needed <= wanted) {
                String reason = claim.refusal(needed, last);
                if (reason == null) {
                    droppable = Math.min(droppable, needed - 1);
                } else {
                    LOG.warn(
                            "{} is catching up and lacks {} entries, which are no longer kept for it: {}. It will"
                                    + " receive a newer snapshot when it responds.",
                            claim.follower.name(),
                            last - needed,
                            reason);
                    claim.end();
                }
            }
        }
        return droppable;
    }

    /** What one follower has yet to read. */
    public final class Claim {
        private final Follower follower;
        private @Nullable Stored sending; // Guarded by CatchUpRetention.this, as all here.

        private Claim(Follower follower) {
            this.follower = follower;
        }

        /** The snapshot that is to be sent now, from its beginning; null if there is none. */
        @Nullable
        public Stored begin() {
            synchronized (CatchUpRetention.this) {
                release();
                if (diskIsShort) {
                    return archive.latest();
                }
                sending = archive.keep(shared());
                if (sending != null) {
                    claims.add(this);
                }
                return sending;
            }
        }

        /** The snapshot from {@link #begin}, if it is still retained. */
        @Nullable
        public Stored held() {
            synchronized (CatchUpRetention.this) {
                return sending;
            }
        }

        /** The follower has the snapshot, and now reads the log behind it. */
        public void sent() {
            synchronized (CatchUpRetention.this) {
                release();
            }
        }

        /** The follower has caught up, or this member no longer replicates to it. */
        public void end() {
            synchronized (CatchUpRetention.this) {
                release();
                claims.remove(this);
            }
        }

        private @Nullable Stored shared() {
            for (Claim other : claims) {
                if (other.sending != null && !archive.isDamaged(other.sending)) {
                    return other.sending;
                }
            }
            return null;
        }

        private void release() {
            if (sending != null) {
                archive.release(sending);
                sending = null;
            }
        }

        private long neededFrom() {
            return sending != null ? sending.position().getIndex() + 1 : follower.lacksFrom();
        }

        private @Nullable String refusal(long needed, long last) {
            if (follower.silence().compareTo(SILENCE_MAX) > 0) {
                return "it has not responded for " + follower.silence().toSeconds() + " s";
            }
            if (diskIsShort) {
                return "this member is short of disk space";
            }
            if (last - needed > bounds.entries()) {
                return "more than " + bounds.entries() + " entries";
            }
            long bytesMax = Math.max(bounds.bytes(), 2 * archive.latestBytes());
            return logBytesFrom.applyAsLong(needed) > bytesMax ? "more than " + bytesMax + " bytes" : null;
        }
    }
}
