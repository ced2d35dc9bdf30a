package io.ratiskv.cli.local;

import io.ratiskv.cli.archive.Replica;
import io.ratiskv.client.ArchiveSource.Entry;
import io.ratiskv.client.ArchiveSource.Mark;
import java.io.BufferedOutputStream;
import java.io.BufferedReader;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * A replica in a process of the server's restore program, which is fed through a pipe; the server's {@code ReplicaFeed}
 * describes the commands. The process exits when the pipe is closed, also if kvctl is killed.
 *
 * <p>Failures are a {@link RestoreException} or a {@link LocalClusterException}. Not thread-safe.
 */
public final class ReplicaProcess implements Replica, AutoCloseable {
    private static final int BUFFER_BYTES = 1 << 16;
    private static final long EXIT_SECONDS = 30;

    private final Process process;
    private final DataOutputStream commands;
    private final BufferedReader answers;
    private final RestoreTool.Steps steps;
    private final List<String> first;

    private interface Command {
        void write(DataOutputStream out) throws IOException;
    }

    /** Returns once the program has locked its directories, or has found nothing to do. */
    ReplicaProcess(List<String> line, RestoreTool.Steps steps) throws IOException {
        this.process = new ProcessBuilder(line)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        this.commands = new DataOutputStream(new BufferedOutputStream(process.getOutputStream(), BUFFER_BYTES));
        this.answers = new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
        this.steps = steps;
        try {
            this.first = answer();
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    /** Whether the directories were left unchanged, because they already belong to the new cluster. */
    public boolean isUnneeded() {
        return first.get(0).equals("done");
    }

    @Override
    public void beginBase(int format, long bytes) {
        send('B', out -> {
            out.writeInt(format);
            out.writeLong(bytes);
        });
        position();
    }

    @Override
    public void addToFile(String name, byte[] part) {
        send('F', out -> {
            out.writeUTF(name);
            out.writeInt(part.length);
            out.write(part);
        });
    }

    @Override
    public Position endBase(Mark state) {
        send('b', state);
        return position();
    }

    @Override
    public void apply(Entry entry, long revisionMax) {
        send('E', out -> {
            out.writeLong(entry.term());
            out.writeLong(entry.index());
            out.writeLong(revisionMax);
            out.writeInt(entry.data().length());
            out.write(entry.data().toArray());
        });
    }

    @Override
    public void verify(Mark mark) {
        send('M', mark);
    }

    @Override
    public Position position() {
        send('P', DataOutputStream::flush);
        List<String> at = answer();
        return new Position(Long.parseLong(at.get(1)), Long.parseLong(at.get(2)), Boolean.parseBoolean(at.get(3)));
    }

    @Override
    public Position sync() {
        send('S', out -> {});
        return position();
    }

    /** Creates the members' directories from the present state. */
    public RestoreTool.Restored finish() {
        send('Z', DataOutputStream::flush);
        return Objects.requireNonNull(RestoreTool.restored(answer()));
    }

    private void send(char command, Mark mark) {
        send(command, out -> {
            out.writeLong(mark.index());
            out.writeLong(mark.revision());
            out.writeLong(mark.stateHash());
        });
    }

    private void send(char command, Command arguments) {
        try {
            commands.writeByte(command);
            arguments.write(commands);
        } catch (IOException exited) {
            // Its last line says why.
            throw new LocalClusterException("the server's restore program has exited after " + answer(), exited);
        }
    }

    private List<String> answer() {
        try {
            for (String line = answers.readLine(); line != null; line = answers.readLine()) {
                List<String> fields = List.of(line.split("\t", -1));
                switch (fields.get(0)) {
                    case "at", "done" -> {
                        return fields;
                    }
                    case "progress" ->
                        steps.at(fields.get(1), Long.parseLong(fields.get(2)), Long.parseLong(fields.get(3)));
                    case "refused" -> throw new RestoreException(fields.get(1), fields.get(2));
                    case "failed" -> throw new LocalClusterException(fields.get(1));
                    default -> {} // A line of the server's log.
                }
            }
        } catch (IOException e) {
            throw new LocalClusterException("cannot read from the server's restore program: " + e.getMessage(), e);
        }
        throw new LocalClusterException(
                "the server's restore program has exited without a result; it was killed, or needs"
                        + " more memory (--heap)");
    }

    /** Waits until the program has closed its store and released its directories. */
    @Override
    public void close() throws IOException {
        boolean wasInterrupted = Thread.interrupted();
        try (answers) {
            try {
                process.getOutputStream().close();
            } catch (IOException exited) {
                // Only buffered commands are lost, of which no result was awaited.
            }
            if (!process.waitFor(EXIT_SECONDS, TimeUnit.SECONDS)) {
                process.destroyForcibly();
            }
        } catch (InterruptedException e) {
            wasInterrupted = true;
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
