package io.ratiskv.server.restore;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.function.Consumer;

/**
 * Executes what {@code kvctl} sends to a {@link ReplicaStore}. Only {@code kvctl} reads the archive, so the server needs
 * neither its credentials nor its key. Both are of the same build, and the protocol has no version.
 *
 * <pre>
 * B format bytes                 begin a base
 * F name length data             append to one of its files
 * b index revision hash          end the base
 * E term index limit length data apply an entry
 * M index revision hash          compare the state
 * S                              make the state durable
 * P                              report the position
 * Z                              finish
 * </pre>
 */
final class ReplicaFeed {
    private static final int BUFFER_BYTES = 1 << 16;

    private final DataInputStream in;
    private final Consumer<ReplicaStore> report;

    ReplicaFeed(InputStream in, Consumer<ReplicaStore> report) {
        this.in = new DataInputStream(new BufferedInputStream(in, BUFFER_BYTES));
        this.report = report;
    }

    /** Returns when {@code kvctl} has finished, and throws if it has given up. */
    void into(ReplicaStore store) throws IOException, RestoreRefused {
        report.accept(store);
        for (int command = in.read(); command != 'Z'; command = in.read()) {
            switch (command) {
                case 'B' -> store.beginBase(in.readInt(), in.readLong());
                case 'F' -> store.addToFile(in.readUTF(), data());
                case 'b' -> store.endBase(in.readLong(), in.readLong(), in.readLong());
                case 'E' -> apply(store);
                case 'M' -> store.verify(in.readLong(), in.readLong(), in.readLong());
                case 'S' -> store.sync();
                case 'P' -> {
                    report.accept(store);
                    store.scrub();
                }
                default -> throw new EOFException("kvctl has ended before the replay was complete");
            }
        }
    }

    private void apply(ReplicaStore store) throws IOException, RestoreRefused {
        long term = in.readLong();
        long index = in.readLong();
        long revisionMax = in.readLong();
        store.apply(term, index, data(), revisionMax);
    }

    private byte[] data() throws IOException {
        byte[] data = new byte[in.readInt()];
        in.readFully(data);
        return data;
    }
}
