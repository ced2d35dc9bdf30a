package io.ratiskv.server.restore;

import io.ratiskv.server.apply.StateLimits;
import io.ratiskv.server.raft.disk.NewMemberDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/** Restores a backup as release 0.8 did by default: the cluster delivers messages before the restore is accepted. */
public final class UnpausedRestore {
    private UnpausedRestore() {}

    public static void of(Path backup, Path directory, String clusterId, String member) throws IOException {
        try {
            new Restore(clusterId, 1_000_000_000, true, Set.of(), StateLimits.defaults(), (what, done, total) -> {})
                    .fromFile(backup, List.of(new NewMemberDisk(directory, clusterId, member)));
        } catch (RestoreRefused e) {
            throw new IOException(e);
        }
    }
}
