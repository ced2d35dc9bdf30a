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
    // Since when followers may not know the last commit; null = they do.
    private volatile @Nullable Long owedSinceNanos;

    IdleCommitProposer(BatchLimits limits, Alarm alarm) {
        this.wanted = limits.idleCommit().wanted();
        this.afterNanos = limits.idleCommit().after().toNanos();
        this.alarm = alarm;
    }

    /** An entry with writes has settled; what was owed before it went out with it. */
    void settled(boolean applied, long nowNanos) {
        owedSinceNanos = applied && wanted ? Long.valueOf(nowNanos) : null;
    }

    /** A follower lags: an empty entry is owed, also if the setting is off. */
    void ask(long nowNanos) {
        if (owedSinceNanos == null) {
            owedSinceNanos = nowNanos;
        }
        setAlarm();
    }

    /** Has the alarm ring when the leader has been idle for long enough. */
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

    /** Adds the moment when it will be due; one that is due already is the batcher's to give. */
    void addTo(Earliest due, long nowNanos) {
        Long owedSince = owedSinceNanos;
        if (owedSince != null && nowNanos - owedSince < afterNanos) {
            due.add(owedSince + afterNanos);
        }
    }

    /** The followers know the last commit, or this member leads them no more. */
    void given() {
        owedSinceNanos = null;
    }
}
