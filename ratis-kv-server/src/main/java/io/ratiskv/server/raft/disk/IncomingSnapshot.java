package io.ratiskv.server.raft.disk;

import io.ratiskv.server.storage.DamagedFileException;
import io.ratiskv.server.storage.StoreFiles;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.FileChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;

/**
 * Compares the files of one transfer with the manifest, which arrives last, before the snapshot replaces anything. A
 * file counts if it was kept (see {@link KeptTables}), or if its chunks had the size and checksum in the manifest. The blocks
 * of each table are verified too, because a leader of an older release may have computed that checksum from damaged data.
 *
 * <p>Thread: one at a time.
 */
public final class IncomingSnapshot {
    private final Path directory;
    private final Set<SnapshotFile> files;
    private final CRC32C checksum = new CRC32C();
    private final ByteArrayOutputStream manifest = new ByteArrayOutputStream();
    /** The tables that the previous piece has completed. */
    private final List<Path> written = new ArrayList<>();

    private TermHistory terms = TermHistory.NONE;

    /** @param kept the verified tables that are already in the transfer's directory */
    IncomingSnapshot(Path directory, Set<SnapshotFile> kept) {
        this.directory = directory;
        this.files = new HashSet<>(kept);
    }

    /**
     * Accounts for the next piece, before Ratis writes it.
     *
     * @throws IOException if the previous piece has completed a damaged table, or if this is the last piece and a file
     *     is missing or differs from the manifest
     */
    public void add(InstallSnapshotRequestProto piece) throws IOException {
        verifyWrittenTables();
        for (FileChunkProto chunk : piece.getSnapshotChunk().getFileChunksList()) {
            String name = String.valueOf(Path.of(chunk.getFilename()).getFileName());
            if (chunk.getOffset() == 0) {
                checksum.reset();
                files.removeIf(file -> file.getName().equals(name));
            }
            checksum.update(chunk.getData().asReadOnlyByteBuffer());
            if (name.equals(SnapshotManifests.FILE_NAME)) {
                chunk.getData().writeTo(manifest);
            } else if (chunk.getDone()) {
                files.add(SnapshotFile.newBuilder()
                        .setName(name)
                        .setSize(chunk.getOffset() + chunk.getData().size())
                        .setCrc32C((int) checksum.getValue())
                        .build());
                if (SnapshotChecksums.isTable(name)) {
                    written.add(directory.resolve(name));
                }
            }
        }
        if (piece.getSnapshotChunk().getDone()) {
            requireComplete();
        }
    }

    private void verifyWrittenTables() throws IOException {
        try {
            for (Path table : written) {
                // requireComplete reports a table that has disappeared.
                if (Files.exists(table)) {
                    StoreFiles.verifyTable(table);
                }
            }
            written.clear();
        } catch (DamagedFileException e) {
            throw new IOException(
                    "the leader's snapshot is not installed, because " + e.getMessage() + " If this happens again,"
                            + " the leader's copy is damaged: run kvctl member move-leader, and replace that member.",
                    e);
        }
    }

    /** The terms of the entries in the snapshot. They are known once the last piece has been added. */
    public TermHistory terms() {
        return terms;
    }

    private void requireComplete() throws IOException {
        SnapshotManifest expected;
        try {
            expected = SnapshotManifests.parse(directory, manifest.toByteArray());
        } catch (SnapshotDamagedException e) {
            throw new IOException(e.getMessage() + " It is not installed; the leader will send it again.", e);
        }
        if (expected.getFormat() != SnapshotManifests.FORMAT) {
            return; // Loading it stops the member with a message that names the version to start.
        }
        terms = TermHistory.of(expected);
        for (SnapshotFile file : expected.getFilesList()) {
            Path path = directory.resolve(file.getName());
            if (!files.contains(file) || !Files.exists(path) || Files.size(path) != file.getSize()) {
                throw new IOException("the leader's snapshot is not installed, because " + path
                        + " is missing or does not match its checksum. The leader will send that file again.");
            }
        }
    }
}
