package io.ratiskv.server.watch;

import io.ratiskv.server.consensus.Refusal;

/** Receives the responses of one watch. Thread: any, one call at a time; never blocks. */
public interface WatchReply {
    /** The watch is there: from now on it counts as a watch and not as an open request. */
    void created();

    /**
     * Sends one response, which more will follow. It is transmitted by {@link WatchLink#flush}.
     *
     * @param answer an encoded {@code Response} without request id; shared, and must not be modified
     */
    void send(byte[] answer);

    /** Sends the last response, encoded in the same way. */
    void ended(byte[] answer);

    /** Sends the last response, with the reason why the watch cannot be opened or cannot continue. */
    void refused(Refusal refusal);
}
