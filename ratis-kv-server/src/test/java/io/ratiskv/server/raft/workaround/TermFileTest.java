package io.ratiskv.server.raft.workaround;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.server.storage.RaftStorageMetadataFile;
import org.junit.jupiter.api.Test;

/** On disk are term 3 and a vote. */
class TermFileTest {
    private static final RaftStorageMetadata BEFORE = RaftStorageMetadata.valueOf(3, RaftPeerId.valueOf("n2"));

    private final FakeFile file = new FakeFile();

    @Test
    void a_term_whose_write_failed_is_written_by_a_retry_once_the_disk_recovers() throws IOException {
        file.broken = true;
        assertThatThrownBy(() -> TermFile.write(4, file, RaftPeerRole.FOLLOWER)).isInstanceOf(IOException.class);
        file.broken = false;
        TermFile.write(4, file, RaftPeerRole.FOLLOWER);
        assertThat(file.content).isEqualTo(RaftStorageMetadata.valueOf(4, null));
    }

    @Test
    void writing_the_same_or_an_earlier_term_leaves_the_stored_term_and_vote_unchanged() throws IOException {
        TermFile.write(3, file, RaftPeerRole.FOLLOWER);
        TermFile.write(2, file, RaftPeerRole.FOLLOWER);
        assertThat(file.content).isEqualTo(BEFORE);
    }

    @Test
    void a_term_write_is_refused_while_the_member_is_a_candidate() {
        assertThatThrownBy(() -> TermFile.write(4, file, RaftPeerRole.CANDIDATE))
                .isInstanceOf(IOException.class);
        assertThat(file.content).isEqualTo(BEFORE);
    }

    private static final class FakeFile implements RaftStorageMetadataFile {
        RaftStorageMetadata content = BEFORE;
        boolean broken;

        @Override
        public RaftStorageMetadata getMetadata() {
            return content;
        }

        @Override
        public void persist(RaftStorageMetadata next) throws IOException {
            if (broken) {
                throw new IOException("no space left");
            }
            content = next;
        }
    }
}
