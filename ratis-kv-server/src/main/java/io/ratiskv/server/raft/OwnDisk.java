package io.ratiskv.server.raft;

import io.ratiskv.server.apply.StoredPosition;
import io.ratiskv.server.raft.disk.DataDirectory;
import io.ratiskv.server.raft.disk.DataDirectoryException;
import io.ratiskv.server.raft.disk.DiskFinding;
import io.ratiskv.server.raft.disk.LogEnd;
import io.ratiskv.server.raft.disk.LogLoss;
import io.ratiskv.server.storage.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.apache.ratis.server.protocol.TermIndex;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Determines from a member's own disk, before Raft starts, whether the member may use it. It only reads. */
public final class OwnDisk {
    private static final Logger LOG = LoggerFactory.getLogger(OwnDisk.class);

    private OwnDisk() {}

    /**
     * Returns the evidence that the disk is older than what this member has acknowledged, if there is any.
     *
     * @throws DataDirectoryException if a leader has contradicted this disk, or it cannot be read
     */
    public static Optional<String> loss(DataDirectory directory) {
        Path group = directory.raftGroup();
        try {
            Optional<String> contradiction = DiskFinding.CONTRADICTED.read(group);
            if (contradiction.isPresent()) {
                throw new DataDirectoryException(contradicted(group, contradiction.get()));
            }
            Optional<String> recorded = DiskFinding.OUTDATED.read(group);
            if (recorded.isPresent()) {
                return recorded;
            }
            StoredPosition stored = read(directory.store());
            TermIndex store = entryOf(stored);
            // A store that contains a damaged snapshot's entries replaces that snapshot; see StateLoader.
            long damaged = LogEnd.ofDamagedSnapshots(group);
            long snapshotEnd = Math.max(directory.snapshotEnd(), store.getIndex() >= damaged ? damaged : -1);
            return LogLoss.find(group, snapshotEnd, store, stored.withinNext());
        } catch (IOException e) {
            throw RatisMember.explain(directory, e);
        }
    }

    /** The last entry that a closed store has applied; {@link TermIndex#INITIAL_VALUE} if that is unknown. */
    static TermIndex storePosition(Path store) {
        return entryOf(read(store));
    }

    static TermIndex entryOf(StoredPosition stored) {
        return TermIndex.valueOf(stored.applied().term(), stored.applied().index());
    }

    private static StoredPosition read(Path store) {
        if (!Files.isDirectory(store)) {
            return StoredPosition.NONE;
        }
        try {
            return StoredPosition.of(store);
        } catch (StoreException e) {
            LOG.info("The position of the store is unknown: {}", e.getMessage());
            return StoredPosition.NONE;
        }
    }

    /** The message of a member whose committed entry was contradicted, when it stops and at every later start. */
    static String contradicted(Path group, String evidence) {
        return "A leader contradicts a committed entry: " + evidence + ". Members have lost acknowledged writes, for"
                + " example because an old copy of a disk was restored, and this member may have the only copy. It"
                + " keeps its data and does not start while " + DiskFinding.CONTRADICTED.file(group) + " exists. Save"
                + " the data with 'kvctl snapshot salvage'. Then, to continue with the history of the other members,"
                + " move the data directory aside and start this member on an empty one.";
    }
}
