package io.ratiskv.client;

import java.util.List;

/**
 * Reads a cluster's committed log and the files of its store, from which {@code kvctl archive} builds an archive. The
 * content of both is private to the server. Every call needs the permission {@code backup}.
 *
 * <p>A member of a release without archives rejects {@link #readLog} and {@link #archived} with a
 * {@link BackupException}.
 */
public interface ArchiveSource {
    /**
     * Returns about a mebibyte of consecutive entries that the member at {@code endpoint} has applied. All members have
     * the same log, but may have purged different parts of it.
     *
     * @param fromIndex the first entry wanted; {@link Long#MAX_VALUE} for none
     */
    Chunk readLog(String endpoint, long fromIndex);

    /**
     * Tells the member at {@code endpoint} how far an archive reaches. The member keeps the later entries, up to its
     * {@code archive.keep-bytes}.
     *
     * @param archiveId 1 to 64 letters, digits and dashes
     */
    void archived(String endpoint, String archiveId, long index);

    /**
     * Returns the ids of the archives for which the member at {@code endpoint} keeps its log.
     */
    List<String> archives(String endpoint);

    /**
     * Adds names to the durable list of the targets to which archives and backups have been written, which the member
     * at {@code endpoint} keeps, and returns the newest 256 names. The members of a restored cluster begin with none.
     *
     * @param used each 1 to 128 letters, digits and dashes; empty to only read the list
     * @throws BackupException with the reason {@code MALFORMED} also if the member is of release 0.8
     */
    List<String> targets(String endpoint, List<String> used);

    /**
     * Has a member copy its store, with every write that was acknowledged before this call. The member discards the copy
     * ten minutes after the last request for it.
     *
     * @param endpoint empty for a follower, if one responds
     */
    Copy openCopy(String endpoint);

    /**
     * A part of the log.
     *
     * @param incarnation that of the member that responded
     * @param mark the member's state, which contains every write that was acknowledged before the request
     * @param isPurged whether the member no longer has the first entry wanted
     * @param entries starting with the one wanted
     */
    record Chunk(String clusterId, String incarnation, Mark mark, boolean isPurged, List<Entry> entries) {}

    /** The revision and the {@link StateHash state hash} after a log entry. */
    record Mark(long index, long revision, long stateHash) {}

    /**
     * An entry of the log.
     *
     * @param wallTimeMillis the leader's clock, in milliseconds since 1970; 0 if it did not record it
     * @param data empty for Raft's own entries
     */
    record Entry(long index, long term, long wallTimeMillis, Bytes data) {}

    /** A file of a copy, with the CRC-32C of its content. */
    record StoreFile(String name, long size, int checksum) {}

    /** A copy of a member's store. Not thread-safe. */
    interface Copy extends AutoCloseable {
        /** Describes the state that the copy holds. */
        Backup description();

        /** Returns the format of the files. */
        int format();

        List<StoreFile> files();

        /** Reads a part of the file at a position of {@link #files}. Retries for a minute without progress. */
        byte[] read(int file, long offset, int length);

        /** Records that the copy has been saved, which the member then reports as its last backup. */
        void saved();

        /** Releases the copy on the member. */
        @Override
        void close();
    }
}
