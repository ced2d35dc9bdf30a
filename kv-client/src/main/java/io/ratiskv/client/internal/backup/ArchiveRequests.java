package io.ratiskv.client.internal.backup;

import static io.ratiskv.client.internal.cluster.BlockingCalls.await;

import com.google.protobuf.ByteString;
import io.ratiskv.client.ArchiveSource;
import io.ratiskv.client.Backup;
import io.ratiskv.client.BackupException;
import io.ratiskv.client.Bytes;
import io.ratiskv.client.UnavailableException;
import io.ratiskv.client.internal.cluster.CallOptions;
import io.ratiskv.client.internal.cluster.Cluster;
import io.ratiskv.client.internal.codec.AdminRpcs;
import io.ratiskv.client.internal.local.BackupReading;
import io.ratiskv.protocol.ArchiveChunk;
import io.ratiskv.protocol.ArchivePosition;
import io.ratiskv.protocol.ArchiveRead;
import io.ratiskv.protocol.ArchivedEntry;
import io.ratiskv.protocol.BackupManifest;
import io.ratiskv.protocol.BackupRead;
import io.ratiskv.protocol.BackupRequest;
import io.ratiskv.protocol.BackupResponse;
import io.ratiskv.protocol.BackupTargets;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Implements {@link ArchiveSource} with the steps of a backup request. Thread: the caller's, which blocks. */
public final class ArchiveRequests implements ArchiveSource {
    private final Cluster cluster;
    private final CallOptions options;
    private final CopyRequests copies;

    public ArchiveRequests(Cluster cluster, CallOptions options) {
        this.cluster = cluster;
        this.options = options;
        this.copies = new CopyRequests(cluster, options, progress -> {});
    }

    @Override
    public Chunk readLog(String endpoint, long fromIndex) {
        ArchiveChunk chunk = chunk(endpoint, fromIndex, 0);
        List<Entry> entries = new ArrayList<>();
        for (ArchivedEntry entry : chunk.getEntriesList()) {
            long index = fromIndex + entries.size();
            ByteString data = entry.getData();
            while (data.size() < entry.getSize() && entries.isEmpty()) {
                ArchiveChunk rest = chunk(endpoint, index, data.size());
                if (rest.getEntriesCount() == 0 || rest.getEntries(0).getData().isEmpty()) {
                    throw new BackupException(
                            "the member at " + endpoint + " purged entry " + index + " while it was being read",
                            BackupException.Reason.GONE);
                }
                data = data.concat(rest.getEntries(0).getData());
            }
            if (data.size() == entry.getSize()) {
                entries.add(new Entry(index, entry.getTerm(), entry.getWallTimeMs(), Bytes.of(data.toByteArray())));
            }
        }
        return new Chunk(
                chunk.getClusterId(),
                chunk.getIncarnation(),
                new Mark(chunk.getIndex(), chunk.getRevision(), chunk.getStateHash()),
                chunk.getPurged(),
                List.copyOf(entries));
    }

    private ArchiveChunk chunk(String endpoint, long index, int offset) {
        return ask(
                        endpoint,
                        BackupRequest.newBuilder()
                                .setReadLog(ArchiveRead.newBuilder()
                                        .setFromIndex(index)
                                        .setOffset(offset)))
                .getChunk();
    }

    @Override
    public void archived(String endpoint, String archiveId, long index) {
        ask(
                endpoint,
                BackupRequest.newBuilder()
                        .setArchived(ArchivePosition.newBuilder()
                                .setArchiveId(archiveId)
                                .setIndex(index)));
    }

    @Override
    public List<String> archives(String endpoint) {
        return List.copyOf(chunk(endpoint, Long.MAX_VALUE, 0).getArchiveIdsList());
    }

    @Override
    public List<String> targets(String endpoint, List<String> used) {
        BackupRequest.Builder request =
                BackupRequest.newBuilder().setTargets(BackupTargets.newBuilder().addAllNames(used));
        return List.copyOf(ask(endpoint, request).getTargets().getNamesList());
    }

    @Override
    public Copy openCopy(String endpoint) {
        String from = endpoint.isEmpty() ? copies.anyMember() : endpoint;
        return new OpenCopy(from, copies.open(from));
    }

    private BackupResponse ask(String endpoint, BackupRequest.Builder request) {
        return await(cluster.call(AdminRpcs.backup(endpoint, request), options));
    }

    private final class OpenCopy implements Copy {
        private final String endpoint;
        private final BackupManifest manifest;
        private boolean isSaved;

        OpenCopy(String endpoint, BackupManifest manifest) {
            this.endpoint = endpoint;
            this.manifest = manifest;
        }

        @Override
        public Backup description() {
            return BackupReading.described(manifest);
        }

        @Override
        public int format() {
            return manifest.getFormat();
        }

        @Override
        public List<StoreFile> files() {
            return manifest.getFilesList().stream()
                    .map(file -> new StoreFile(file.getName(), file.getSize(), file.getCrc32C()))
                    .toList();
        }

        @Override
        public byte[] read(int file, long offset, int length) {
            ByteBuffer part = ByteBuffer.allocate(length);
            long progressNanos = System.nanoTime();
            while (part.hasRemaining()) {
                BackupRead read = BackupRead.newBuilder()
                        .setId(manifest.getId())
                        .setFile(file)
                        .setOffset(offset + part.position())
                        .setBytesMax(part.remaining())
                        .build();
                try {
                    ask(endpoint, BackupRequest.newBuilder().setRead(read))
                            .getPiece()
                            .getData()
                            .copyTo(part);
                    progressNanos = System.nanoTime();
                } catch (UnavailableException failure) {
                    copies.pauseOrFail(failure, progressNanos);
                }
            }
            return part.array();
        }

        @Override
        public void saved() {
            isSaved = true;
        }

        @Override
        public void close() {
            copies.release(endpoint, manifest.getId(), isSaved);
        }
    }
}
