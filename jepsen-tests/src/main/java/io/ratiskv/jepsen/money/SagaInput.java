package io.ratiskv.jepsen.money;

/**
 * A signal or compensate command that a teller sent to a saga, and the response.
 *
 * @param transfer the id of the transfer and of its saga
 */
public record SagaInput(String transfer, Kind kind, Response response) {
    /** What was sent. */
    public enum Kind {
        SIGNAL,
        COMPENSATE
    }

    /** The response that the caller received. */
    public enum Response {
        ACCEPTED,
        REJECTED,
        UNKNOWN
    }
}
