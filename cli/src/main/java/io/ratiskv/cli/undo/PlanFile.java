package io.ratiskv.cli.undo;

import io.ratiskv.client.Bytes;
import io.ratiskv.protocol.platform.FileErrors;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.Iterator;
import java.util.Optional;
import java.util.stream.LongStream;

/**
 * Holds a plan with its values in a temporary file, which only its owner can read and which is removed on close.
 *
 * <p>Restoring values takes space, and a store that is short of space compacts the very history that holds them. The
 * whole plan is therefore read before the first write. Not thread-safe.
 */
public final class PlanFile implements AutoCloseable {
    private static final int BUFFER_BYTES = 1 << 16;
    private static final long NO_EXPIRY = Long.MAX_VALUE;
    private static final Verdict[] VERDICTS = Verdict.values();

    private final Path path;
    private final FileChannel file;
    private final DataOutputStream out;
    private long steps;

    public PlanFile(Path directory) throws IOException {
        try {
            path = Files.createTempFile(directory, "kvctl-undo-", ".plan");
        } catch (IOException e) {
            throw new IOException(
                    "cannot create a file in " + directory + ": " + FileErrors.reason(e)
                            + "; set TMPDIR. Nothing was changed",
                    e);
        }
        file = FileChannel.open(
                path, StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE);
        out = new DataOutputStream(new BufferedOutputStream(Channels.newOutputStream(file), BUFFER_BYTES));
    }

    /** @throws UncheckedIOException if the file cannot be written */
    @SuppressWarnings("EnumOrdinal") // only this process reads the file
    public void add(Step step) {
        try {
            write(step.key());
            out.writeByte(step.verdict().ordinal());
            out.writeLong(step.revision());
            write(step.value());
            out.writeLong(step.expiresAt().map(Instant::toEpochMilli).orElse(NO_EXPIRY));
            steps++;
        } catch (IOException e) {
            throw new UncheckedIOException(notWritten(e));
        }
    }

    /** Reads the steps in the order in which they were added. None may be added afterwards. */
    public Iterator<Step> steps() throws IOException {
        try {
            out.flush();
        } catch (IOException e) {
            throw notWritten(e);
        }
        DataInputStream in =
                new DataInputStream(new BufferedInputStream(Channels.newInputStream(file.position(0)), BUFFER_BYTES));
        return LongStream.range(0, steps).mapToObj(_ -> readStep(in)).iterator();
    }

    private IOException notWritten(IOException cause) {
        return new IOException(
                "cannot write the plan to " + path + ": " + cause.getMessage()
                        + ". Nothing was changed; set TMPDIR to a directory with room for the values",
                cause);
    }

    private void write(Bytes bytes) throws IOException {
        out.writeInt(bytes.length());
        out.write(bytes.toArray());
    }

    private static Step readStep(DataInputStream in) {
        try {
            return new Step(read(in), VERDICTS[in.readByte()], in.readLong(), read(in), expiry(in.readLong()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Optional<Instant> expiry(long millis) {
        return millis == NO_EXPIRY ? Optional.empty() : Optional.of(Instant.ofEpochMilli(millis));
    }

    private static Bytes read(DataInputStream in) throws IOException {
        byte[] bytes = new byte[in.readInt()];
        in.readFully(bytes);
        return Bytes.of(bytes);
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
