package io.ratiskv.server.raft.workaround;

import java.io.IOException;
import java.nio.file.Path;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.TolerantStorage;

/**
 * Gives a division a {@link TolerantStorage}. Ratis 3.3.1 closes a division that cannot write {@code raft-meta.conf},
 * and refuses to start if its copy of the initial peers, {@code raft-meta.bootstrap}, is damaged or differs from them.
 *
 * <p>Test: {@code RaftRecoveryIT}. Can go when Ratis retries the first write, and can omit the second.
 */
public final class OwnStorage {
    private OwnStorage() {}

    /** Opens and locks the directory of the group. Call it just before the server starts; the division closes it. */
    public static void install(RaftServer.Division division, Path group) throws IOException {
        TolerantStorage storage =
                new TolerantStorage(group.toFile(), division.getRaftServer().getProperties());
        storage.initialize();
        new RatisInternals(division).useStorage(storage);
    }
}
