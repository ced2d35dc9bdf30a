package io.ratiskv.server.raft.disk;

import java.io.IOException;
import java.nio.file.Path;

/** Produces the manifests of release 0.3, which took the checksums from whatever was on disk. */
public final class OldSnapshots {
    private OldSnapshots() {}

    /** Rewrites a snapshot's manifest so that it matches the files as they are now. */
    public static void certify(Path snapshot) throws IOException {
        try {
            SnapshotManifest.Builder manifest =
                    SnapshotManifests.read(snapshot).toBuilder().clearVerified();
            for (SnapshotFile.Builder file : manifest.getFilesBuilderList()) {
                file.setCrc32C(SnapshotChecksums.read(snapshot.resolve(file.getName())));
            }
            SnapshotManifests.write(snapshot, manifest.build());
        } catch (SnapshotDamagedException e) {
            throw new IOException(e);
        }
    }
}
