package io.ratiskv.server.raft.workaround;

/**
 * A part of Ratis' division that may have stopped while the division is still reported as RUNNING, and its repair. See
 * {@link RaftThreads}.
 */
public enum LostPart {
    ELECTION("is a candidate, and no election runs", Cure.NEW_ROLE),
    ELECTION_TIMER("follows, and would never stand for election", Cure.NEW_ROLE),
    LEADERSHIP("leads, and commits nothing", Cure.NEW_ROLE),
    REPLICATION("leads, and sends nothing to another member", Cure.NEW_ROLE),
    TERM("follows in a term that is not on its disk", Cure.WRITE_TERM),
    APPLYING("applies no entries", Cure.RESTART),
    LOG("writes no entries into its log", Cure.RESTART);

    /** What brings it back. */
    enum Cure {
        /** Becoming a follower again, with a new set of that role's threads. */
        NEW_ROLE,
        WRITE_TERM,
        /** Only a process restart, because that thread's work may be half done. */
        RESTART
    }

    private final String sentence;
    private final Cure cure;

    LostPart(String sentence, Cure cure) {
        this.sentence = sentence;
        this.cure = cure;
    }

    /** Describes the member's fault, as a predicate that follows its name. */
    String sentence() {
        return sentence;
    }

    Cure cure() {
        return cure;
    }
}
