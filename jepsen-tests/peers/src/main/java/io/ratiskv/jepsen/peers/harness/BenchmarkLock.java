package io.ratiskv.jepsen.peers.harness;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Ensures that one benchmark runs on the machine at a time. It is a file lock, so it is released if the process dies.
 */
final class BenchmarkLock implements AutoCloseable {
    private final FileChannel channel;

    private BenchmarkLock(FileChannel channel) {
        this.channel = channel;
    }

    /** Waits until no other process holds the lock. */
    static BenchmarkLock acquire(Path file, PrintWriter progress) throws IOException {
        FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        try {
            if (channel.tryLock() == null) {
                progress.println("Waiting for another benchmark, which holds the lock on " + file + ".");
                channel.lock();
            }
            return new BenchmarkLock(channel);
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e;
        }
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
