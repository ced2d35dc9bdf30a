package io.ratiskv.server.queue;

/** The state of a message between being sent and being acknowledged. */
public enum MessageState {
    /** May be handed out, or waits for others of its group. */
    READY('R'),
    /** Waits for a time: it was sent with a delay, has failed, or was postponed by a consumer. */
    DELAYED('D'),
    /** A consumer has it. */
    OUT('O');

    private final char code;

    MessageState(char code) {
        this.code = code;
    }

    /** As rows have it. */
    int code() {
        return code;
    }

    static MessageState of(int code) {
        for (MessageState state : values()) {
            if (state.code == code) {
                return state;
            }
        }
        throw QueueRows.corrupt("a message in an unknown state");
    }
}
