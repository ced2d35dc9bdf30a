package io.ratiskv.server.backup;

import io.ratiskv.protocol.ArchiveChunk;
import io.ratiskv.protocol.ArchivedEntry;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Provides the committed log that archives copy. Implemented by the composition root. The methods block. */
public interface LogSource {
    /** Describes this member and its state, without entries. */
    ArchiveChunk.Builder mark();

    /**
     * Reads consecutive applied entries, of about the given size in total.
     *
     * @return empty if this member no longer has the entry {@code from}
     */
    Optional<List<ArchivedEntry>> read(long from, long to, int bytes) throws IOException;

    /** Records that an archive has all entries up to {@code index}. */
    void archived(String archive, long index) throws IOException;
}
