package io.ratiskv.client;

import static java.util.Objects.requireNonNull;

/**
 * Identifies one write permanently. An application can store its {@linkplain #toString text form}, and a client with
 * the same identity can {@linkplain KvClient#resolve resolve} it later, even after a restart.
 *
 * @param identity the client's identity
 * @param sessionId the cluster's session for that identity
 * @param incarnation increases each time a client takes over the identity
 * @param sequence the sequence number of the write
 */
public record RequestId(String identity, long sessionId, long incarnation, long sequence) {

    public RequestId {
        requireNonNull(identity, "identity");
    }

    /**
     * Parses the text form.
     *
     * @throws InvalidArgumentException if the text is not a request id
     */
    public static RequestId parse(String text) {
        String[] parts = text.split("/", -1);
        int n = parts.length;
        if (n < 4) {
            throw notAnId(text, null);
        }
        String tail = "/" + parts[n - 3] + "/" + parts[n - 2] + "/" + parts[n - 1];
        try {
            return new RequestId(
                    text.substring(0, text.length() - tail.length()),
                    Long.parseLong(parts[n - 3]),
                    Long.parseLong(parts[n - 2]),
                    Long.parseLong(parts[n - 1]));
        } catch (NumberFormatException e) {
            throw notAnId(text, e);
        }
    }

    private static InvalidArgumentException notAnId(String text, @org.jspecify.annotations.Nullable Throwable cause) {
        return new InvalidArgumentException(
                "requestId", "expected identity/session/incarnation/sequence, got \"" + text + "\"", cause);
    }

    /** Returns the text form, {@code identity/session/incarnation/sequence}. */
    @Override
    public String toString() {
        return identity + "/" + sessionId + "/" + incarnation + "/" + sequence;
    }
}
