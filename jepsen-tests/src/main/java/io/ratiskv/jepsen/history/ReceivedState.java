package io.ratiskv.jepsen.history;

/**
 * One key as the store reported it.
 *
 * @param value identifies the write that stored it
 */
public record ReceivedState(String key, String value, long createRevision, long modRevision, long version) {
    @Override
    public String toString() {
        return key + "=" + value + "@" + modRevision + "(" + createRevision + "," + version + ")";
    }
}
