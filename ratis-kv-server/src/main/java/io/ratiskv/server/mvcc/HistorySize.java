package io.ratiskv.server.mvcc;

/**
 * Estimates the size of history on one member's disk. The estimates differ between members.
 *
 * <p>Thread: any.
 */
public interface HistorySize {
    /** The newest revision. */
    long revision();

    long compactRevision();

    /** The compact revision up to which all rows are freed, so that rewriting their tables returns the space. */
    long scrubbedRevision();

    /** Bytes of the changes in ({@code afterRevision}, {@code upToRevision}], with the states that they superseded. */
    long bytes(long afterRevision, long upToRevision);
}
