package io.ratiskv.server.propose;

import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.command.LogFormat;
import io.ratiskv.server.command.LogFormats;
import io.ratiskv.server.consensus.Refusal;
import java.time.Duration;
import java.util.Optional;
import java.util.function.IntSupplier;

/**
 * Chooses the log format of proposals. It is at least {@link LogFormat#WRITTEN_MIN}, whatever the members report. A
 * later format is used only if it is wanted and every member reads it, because a member must stop at an entry that it
 * does not understand. A format that has been applied once may always be proposed: any member that cannot read it has
 * already stopped.
 *
 * <p>Thread: any; never blocks.
 */
public final class FormatGate {
    private static final Duration ASKED_AGAIN = Duration.ofMillis(100);

    private final LogFormats formats;
    private final IntSupplier applied;
    private final IntSupplier wanted;
    private volatile int everybodyReads = LogFormat.WRITTEN_MIN;
    /** Whether the members have reported the format; otherwise it is an assumption. */
    private volatile boolean asked;
    // The number of membership changes in progress. Guarded by this object's lock.
    private int changing;
    private int changed;

    /**
     * @param applied the newest format in this member's state
     * @param wanted the format to use once every member reads it; older builds cannot read the resulting state
     */
    public FormatGate(LogFormats formats, IntSupplier applied, IntSupplier wanted) {
        this.formats = formats;
        this.applied = applied;
        this.wanted = wanted;
    }

    /**
     * Prevents a newer format from being activated until {@link #membersChanged} is called and all members have been
     * polled again.
     */
    public synchronized void membersChange() {
        changing++;
    }

    /** Records that a membership change has ended, successfully or not. */
    public synchronized void membersChanged() {
        changing--;
        changed++;
    }

    /**
     * The number of finished membership changes. Read it before polling the members: a later change invalidates the
     * poll.
     */
    public synchronized int changes() {
        return changed;
    }

    /**
     * Records the newest format that all members of the configuration are known to read. It is {@link
     * LogFormat#WRITTEN_MIN} while any member has not responded.
     *
     * @param changes the value of {@link #changes} when the members were polled
     */
    public synchronized void everybodyReads(int format, int changes) {
        boolean everybodyWasAsked = changing == 0 && changes == changed;
        everybodyReads = everybodyWasAsked ? format : Math.min(everybodyReads, format);
        asked |= everybodyWasAsked;
    }

    /** Records that this member is not the leader and does not poll the others. */
    public synchronized void nobodyIsAsked() {
        everybodyReads = LogFormat.WRITTEN_MIN;
        asked = false;
    }

    /** Newest format that may be proposed now. */
    public int newest() {
        return Math.clamp(Math.max(everybodyReads, applied.getAsInt()), LogFormat.WRITTEN_MIN, formats.newest());
    }

    /** Whether no further response from a member can change the result. */
    public boolean settled() {
        return Math.max(LogFormat.WRITTEN_MIN, applied.getAsInt()) >= formats.newest();
    }

    /** Refuses a command of a format that is not in use: one request must not end the possibility of a rollback. */
    public Optional<Refusal> refusal(Command command) {
        int needed = neededBy(command);
        if (needed <= LogFormat.WRITTEN_MIN) {
            return Optional.empty();
        }
        int used = Math.max(applied.getAsInt(), least());
        if (needed <= used) {
            return Optional.empty();
        }
        if (!asked && needed <= wanted.getAsInt()) {
            return Optional.of(Refusal.of(
                            ErrorCode.UNAVAILABLE, "the members are being asked whether they read log format " + needed)
                    .retryAfter(ASKED_AGAIN));
        }
        return Optional.of(Refusal.of(
                        ErrorCode.UNSUPPORTED_COMMAND,
                        "the write was not applied: it needs log format " + needed + ", and the cluster uses format "
                                + used + ". Upgrade all members, set raft.log-format=" + needed
                                + " on each, and see that all of them run ('kvctl doctor')")
                .limit(used, needed));
    }

    /** The format that this command needs. */
    int neededBy(Command command) {
        return formats.neededBy().applyAsInt(command);
    }

    /** Newest format that this build knows, whether others do or not. */
    int known() {
        return formats.newest();
    }

    /** The format of an entry that needs nothing. */
    int least() {
        return Math.clamp(wanted.getAsInt(), LogFormat.WRITTEN_MIN, newest());
    }
}
