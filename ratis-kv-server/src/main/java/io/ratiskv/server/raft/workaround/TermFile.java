package io.ratiskv.server.raft.workaround;

import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.server.storage.RaftStorageMetadataFile;

/**
 * Writes a term that Ratis could not write: Ratis 3.3.1 tries once, then keeps it in memory only. Test: {@code
 * TermFileTest}. Can go when Ratis writes it again.
 */
public final class TermFile {
    private TermFile() {}

    /**
     * Writes the term without a vote. A vote in this term would either have been written with it or never been granted,
     * so after a restart the member has not voted in it. Called before an acknowledgement, and by
     * {@link DivisionWatchdog} for a member that receives no entries.
     *
     * <p>A candidate's election writes its later term and its own vote without any lock. A concurrent write of an
     * earlier term could overwrite that, and after a restart the member would vote in the later term again.
     *
     * @param role cannot change during the call, because the caller holds the division's lock
     */
    public static void write(long term, RaftStorageMetadataFile file, RaftPeerRole role) throws IOException {
        if (file.getMetadata().getTerm() >= term) {
            return;
        }
        if (role == RaftPeerRole.CANDIDATE) {
            throw new IOException(
                    "term " + term + " is not on disk, and this member stands for election, which writes a later one");
        }
        file.persist(RaftStorageMetadata.valueOf(term, null));
    }
}
