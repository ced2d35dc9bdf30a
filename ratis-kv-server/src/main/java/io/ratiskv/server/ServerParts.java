package io.ratiskv.server;

import io.ratiskv.protocol.time.ElapsedTime;
import io.ratiskv.server.command.LogFormats;
import io.ratiskv.server.consensus.LogClock;
import io.ratiskv.server.consensus.ReplicatedLog;
import io.ratiskv.server.membership.MembershipParts;
import io.ratiskv.server.raft.AppliedListener;
import io.ratiskv.server.raft.RaftParts;
import io.ratiskv.server.raft.RatisMember;
import io.ratiskv.server.read.ReadIndexSource;
import io.ratiskv.server.read.StateReader;
import io.ratiskv.server.watch.WatchParts;
import java.util.function.LongSupplier;

/**
 * The seams for the mechanisms on which a member's guarantees depend. A test replaces one mechanism with a faulty one
 * and must then observe a violation. No setting affects this; production always uses {@link #STANDARD}.
 */
public interface ServerParts {
    /** The production implementation. */
    ServerParts STANDARD = new ServerParts() {};

    /** Returns how entries and snapshots are applied to the state. */
    default RaftParts raft() {
        return RaftParts.STANDARD;
    }

    /** Returns how members are identified, form a group and change it. */
    default MembershipParts membership() {
        return MembershipParts.STANDARD;
    }

    /** Returns the log formats that this build supports. Tests use it to simulate a later build. */
    default LogFormats formats() {
        return LogFormats.OURS;
    }

    /** Returns the log to which writes are proposed. */
    default ReplicatedLog log(RatisMember member) {
        return member.log();
    }

    /** Returns the source of read indexes for linearizable reads. */
    default ReadIndexSource readIndex(RatisMember member, ReadIndexSource barrier) {
        return barrier;
    }

    /** Returns the state from which reads are served. */
    default StateReader state(StateReader live) {
        return live;
    }

    /** Returns the listener that notifies reads of the applied index. */
    default AppliedListener applied(AppliedListener reads) {
        return reads;
    }

    /** Returns the clock that stamps entries with log time. */
    default LogClock logClock(LongSupplier appliedLogTimeMs) {
        return new LogClock(appliedLogTimeMs, System::nanoTime);
    }

    /** Returns how events are delivered to watches. */
    default WatchParts watch() {
        return WatchParts.STANDARD;
    }

    /** Returns the nanosecond clock for read deadlines and for the staleness of this member's state. */
    default LongSupplier readClock() {
        return ElapsedTime::nanoTime;
    }
}
