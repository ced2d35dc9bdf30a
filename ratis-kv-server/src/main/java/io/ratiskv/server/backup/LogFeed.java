package io.ratiskv.server.backup;

import io.ratiskv.protocol.ArchiveChunk;
import io.ratiskv.protocol.ArchivePosition;
import io.ratiskv.protocol.ArchiveRead;
import io.ratiskv.protocol.ArchivedEntry;
import io.ratiskv.protocol.BackupClosed;
import io.ratiskv.protocol.BackupResponse;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Answers the requests of archivers. Thread: any; the methods block. */
final class LogFeed {
    private final LogSource source;
    private final int bytesMax;

    LogFeed(LogSource source, int bytesMax) {
        this.source = source;
        this.bytesMax = bytesMax;
    }

    /** To be called after a read barrier, or a member that is cut off would report nothing new for ever. */
    BackupResponse read(ArchiveRead request) throws IOException {
        if (request.getFromIndex() < 0 || request.getOffset() < 0) {
            throw BackupRefused.malformed("the index and the offset must not be negative");
        }
        ArchiveChunk.Builder chunk = source.mark();
        Optional<List<ArchivedEntry>> entries = source.read(request.getFromIndex(), chunk.getIndex(), bytesMax);
        chunk.setPurged(entries.isEmpty());
        int offset = request.getOffset();
        int left = bytesMax;
        for (ArchivedEntry entry : entries.orElse(List.of())) {
            if (offset > entry.getSize()) {
                throw BackupRefused.malformed(
                        "entry " + request.getFromIndex() + " has only " + entry.getSize() + " bytes");
            }
            int end = (int) Math.min(entry.getSize(), (long) offset + left);
            chunk.addEntries(entry.toBuilder().setData(entry.getData().substring(offset, end)));
            left -= end - offset;
            offset = 0;
            if (left == 0) {
                break;
            }
        }
        return BackupResponse.newBuilder().setChunk(chunk).build();
    }

    BackupResponse archived(ArchivePosition position) throws IOException {
        if (!BackupService.ID.matcher(position.getArchiveId()).matches() || position.getIndex() < 0) {
            throw BackupRefused.malformed(
                    "an archive's id is 1 to 64 letters, digits and dashes, and its index is not negative");
        }
        source.archived(position.getArchiveId(), position.getIndex());
        return BackupResponse.newBuilder()
                .setClosed(BackupClosed.getDefaultInstance())
                .build();
    }
}
