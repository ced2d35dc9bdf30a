package io.ratiskv.server.propose;

import io.ratiskv.server.runtime.Alarm;
import io.ratiskv.server.runtime.Earliest;
import org.jspecify.annotations.Nullable;

/**
 * Makes a leader that has become idle propose one empty entry, so that followers learn of the last commit promptly.
 * Otherwise they would learn of it with the next entry, or with a heartbeat half a second later. The commit of an empty
 * entry does not trigger another one.
 *
 * <p>Thread: any; never blocks.
 */
final class IdleCommitProposer {
    private final boolean wanted;
    private final long afterNanos;
    private final Alarm alarm;
    // Since when followers may not know the last commit; null if they know it.
    private volatile @Nullable Long owedSinceNanos;

    IdleCommitProposer(BatchLimits limits, Alarm alarm) {
        this.wanted = limits.idleCommit().wanted();
        this.afterNanos = limits.idleCommit().after().toNanos();
        this.alarm = alarm;
    }

    /** Records that an entry with writes has settled. It carried the previous commit to the followers. */
    void settled(boolean applied, long nowNanos) {
        owedSinceNanos = applied && wanted ? Long.valueOf(nowNanos) : null;
    }

    /** Requests an empty entry for a lagging follower, even if the setting is off. */
    void ask(long nowNanos) {
        if (owedSinceNanos == null) {
            owedSinceNanos = nowNanos;
        }
        setAlarm();
    }

    /** Sets the alarm for when the leader will have been idle long enough. */
    void setAlarm() {
        Long owedSince = owedSinceNanos;
        if (owedSince != null) {
            alarm.by(owedSince + afterNanos);
        }
    }

    boolean isDue(long nowNanos) {
        Long owedSince = owedSinceNanos;
        return owedSince != null && nowNanos - owedSince >= afterNanos;
    }

    /** Adds the time at which the empty entry becomes due. One that is already due is left to the batcher. */
    void addTo(Earliest due, long nowNanos) {
        Long owedSince = owedSinceNanos;
        if (owedSince != null && nowNanos - owedSince < afterNanos) {
            due.add(owedSince + afterNanos);
        }
    }

    /** Records that the followers know the last commit, or that this member is no longer their leader. */
    void given() {
        owedSinceNanos = null;
    }
}
