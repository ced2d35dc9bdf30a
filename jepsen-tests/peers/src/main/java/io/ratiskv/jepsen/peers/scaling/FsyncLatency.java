package io.ratiskv.jepsen.peers.scaling;

import io.ratiskv.cli.plan.LogNormal;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;

/** Measures fsync latency with the access pattern of the Raft log: small sequential writes to a preallocated file. */
final class FsyncLatency {
    private static final int SYNCS = 400;
    private static final int BYTES = 512;

    private FsyncLatency() {}

    /** Measures the disk that holds this directory, using a temporary file. */
    static LogNormal measure(Path directory) throws IOException {
        double[] millis = new double[SYNCS];
        try (FileChannel file = FileChannel.open(
                directory.resolve("sync-times"),
                StandardOpenOption.CREATE,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE)) {
            file.write(ByteBuffer.allocate(SYNCS * BYTES), 0);
            file.force(true);
            for (int i = 0; i < SYNCS; i++) {
                file.write(ByteBuffer.allocate(BYTES).put(0, (byte) 1), (long) i * BYTES);
                long started = System.nanoTime();
                file.force(false);
                millis[i] = (System.nanoTime() - started) / 1e6;
            }
        }
        Arrays.sort(millis);
        return LogNormal.of(millis[SYNCS / 2], millis[SYNCS * 99 / 100]);
    }
}
