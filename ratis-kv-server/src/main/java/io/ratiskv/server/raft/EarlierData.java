package io.ratiskv.server.raft;

import io.ratiskv.server.raft.disk.CommitMark;
import io.ratiskv.server.raft.disk.DataDirectory;
import io.ratiskv.server.raft.disk.DurableFiles;
import io.ratiskv.server.raft.disk.StoredHistory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.ratis.server.protocol.TermIndex;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the data that an earlier incarnation of this member has set aside, once this member is in the cluster again
 * and has applied the last entry that the earlier one knew to be committed. If the cluster has another entry there, or
 * no longer knows which it had, the data may be the last copy and is left to the operator.
 *
 * <p>Thread: {@link #review} on one thread.
 */
public final class EarlierData {
    private static final Logger LOG = LoggerFactory.getLogger(EarlierData.class);

    private final RatisMember member;
    private final Path data;
    private final Path group;
    private final TermIndex committed;
    private boolean decided;

    public EarlierData(DataDirectory directory, RatisMember member) throws IOException {
        this.member = member;
        this.data = directory.earlier();
        this.decided = !Files.exists(data);
        TermIndex store = OwnDisk.storePosition(inEarlier(directory, directory.store()));
        this.group = inEarlier(directory, directory.raftGroup());
        TermIndex mark = CommitMark.read(group);
        this.committed = store.getIndex() > mark.getIndex() ? store : mark;
    }

    private static Path inEarlier(DataDirectory directory, Path path) {
        return directory.earlier().resolve(directory.root().relativize(path));
    }

    /** Decides as soon as that is possible, and does nothing afterwards. */
    public void review() {
        if (decided
                || !member.group().configuration().contains(member.group().self())
                || member.log().status().appliedIndex() < committed.getIndex()) {
            return;
        }
        decided = true;
        TermIndex now = committed.getIndex() < 0 ? committed : member.appliedEntry(committed.getIndex());
        if (now == null) {
            LOG.warn(
                    "{} is kept, because the cluster no longer knows whether it has entry {} of that data. Delete it"
                            + " unless other members have lost data too.",
                    data,
                    committed.getIndex());
        } else if (!now.equals(committed)) {
            LOG.error(
                    "{} is kept, because it may have the only copy of acknowledged writes: its committed entry {} is of"
                            + " term {}, and the cluster's of term {}. Delete it once you have saved what you need.",
                    data,
                    committed.getIndex(),
                    committed.getTerm(),
                    now.getTerm());
        } else {
            deleteUnlessForked();
        }
    }

    /** Two leaders of one term write different entries with equal terms and indexes. */
    private void deleteUnlessForked() {
        TermIndex conflict;
        try {
            conflict = StoredHistory.read(group, committed.getIndex()).conflictWith(member.committedTerms());
        } catch (IOException e) {
            LOG.warn(
                    "{} is kept, because it cannot be compared with the cluster's entries. Delete it unless other"
                            + " members have lost data too.",
                    data,
                    e);
            return;
        }
        if (conflict == null) {
            delete();
        } else {
            LOG.error(
                    "{} is kept, because it may have the only copy of acknowledged writes: the cluster has other"
                            + " commands in its committed entry {}. Delete it once you have saved what you need.",
                    data,
                    conflict.getIndex());
        }
    }

    private void delete() {
        try {
            DurableFiles.deleteTree(data);
        } catch (IOException e) {
            LOG.warn("Could not delete the data of an earlier incarnation of this member in {}", data, e);
        }
    }
}
