package io.ratiskv.protocol;

/** Constants on which both ends of a connection must agree before the first message. */
public final class Protocol {
    /** Oldest version of the protocol that this build supports. */
    public static final int VERSION_MIN = 1;

    /** Newest version of the protocol that this build supports. */
    public static final int VERSION_MAX = 1;

    /** Bytes of the big-endian length in front of every frame. */
    public static final int LENGTH_BYTES = 4;

    /** The maximum size of a frame before {@code Welcome} has announced the member's own limit. */
    public static final int HELLO_FRAME_BYTES_MAX = 64 * 1024;

    /** Largest frame that any build accepts, in either direction; a member may set its own limit lower. */
    public static final int FRAME_BYTES_MAX = 16 * 1024 * 1024;

    /** The levels of a transaction, including the outermost one. */
    public static final int TXN_DEPTH_MAX = 16;

    /** The length of each list of an optimistic commit that a member accepts from a client. */
    public static final int COMMIT_OPERATIONS_MAX = 4_096;

    private Protocol() {}
}
