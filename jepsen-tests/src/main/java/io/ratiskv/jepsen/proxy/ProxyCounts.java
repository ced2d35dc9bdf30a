package io.ratiskv.jepsen.proxy;

/**
 * A proxy's counters, with which a test can show that its faults had an effect.
 *
 * @param connections the connections accepted
 * @param requests the requests forwarded, excluding hellos and duplicates
 * @param answers the responses forwarded, counted by their last frame
 * @param droppedAnswers the responses withheld from the client
 * @param duplicatedRequests the duplicates sent
 * @param cutConnections the connections closed by {@link FrameProxy#cutAll}
 */
public record ProxyCounts(
        long connections,
        long requests,
        long answers,
        long droppedAnswers,
        long duplicatedRequests,
        long cutConnections) {
    /** Sum, field by field. */
    public ProxyCounts plus(ProxyCounts other) {
        return new ProxyCounts(
                connections + other.connections,
                requests + other.requests,
                answers + other.answers,
                droppedAnswers + other.droppedAnswers,
                duplicatedRequests + other.duplicatedRequests,
                cutConnections + other.cutConnections);
    }
}
