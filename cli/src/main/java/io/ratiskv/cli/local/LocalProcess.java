package io.ratiskv.cli.local;

import io.ratiskv.protocol.platform.FileErrors;
import io.ratiskv.protocol.platform.Platform;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Manages the process, pid file and log of a local member or gateway. */
public abstract sealed class LocalProcess permits LocalMember, LocalGateway {
    /** A larger log is rotated when the process starts. */
    private static final long LOG_BYTES_MAX = 16 * 1024 * 1024;

    /**
     * Tolerance for the pid files of earlier releases, and of systems without {@code /proc}. Linux reports a start time
     * in hundredths of a second since boot, and the boot time is rounded to seconds.
     */
    private static final long START_TOLERANCE_MILLIS = 2_000;

    /** The exit code of a process whose configuration is invalid. */
    private static final int SETTINGS_REFUSED = 2;

    private final String name;
    private final Path log;
    private final Path pidFile;

    /** The process if this run of kvctl started it; otherwise null. */
    private @Nullable Process started;

    /** Size of the log before this start. */
    private long earlierLogBytes;

    /** @param name for messages, such as "member n1" */
    LocalProcess(String name, Path log, Path pidFile) {
        this.name = name;
        this.log = log;
        this.pidFile = pidFile;
    }

    public String name() {
        return name;
    }

    public Path log() {
        return log;
    }

    /**
     * Returns the process if it is running. A stale pid file is ignored: it names no process, or one with a
     * different start time.
     */
    public Optional<ProcessHandle> process() {
        try {
            String[] words = Files.readString(pidFile).strip().split(" ");
            long pid = Long.parseLong(words[0]);
            long startMillis = Long.parseLong(words[1]);
            return ProcessHandle.of(pid)
                    .filter(Processes::isAlive)
                    .filter(handle -> words.length > 2
                            ? Processes.start(pid).filter(words[2]::equals).isPresent()
                            : began(handle, startMillis));
        } catch (NoSuchFileException neverStarted) {
            return Optional.empty();
        } catch (IOException | NumberFormatException | ArrayIndexOutOfBoundsException unreadable) {
            throw new LocalClusterException(
                    "cannot read " + pidFile + " (" + unreadable.getMessage() + "); delete it if " + name
                            + " is not running",
                    unreadable);
        }
    }

    /** Starts the process, which outlives kvctl. */
    ProcessHandle start(List<String> command) {
        Path directory = log.resolveSibling("");
        try {
            Files.createDirectories(directory);
            rotateLog();
            earlierLogBytes = Files.exists(log) ? Files.size(log) : 0;
            ProcessBuilder builder = new ProcessBuilder(command)
                    .directory(directory.toFile())
                    .redirectInput(ProcessBuilder.Redirect.from(Platform.CURRENT.nullDevice()))
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
            // As in the other launchers: one malloc arena per thread would use more memory than the store.
            builder.environment().putIfAbsent("MALLOC_ARENA_MAX", "2");
            builder.environment().keySet().removeIf(this::wouldReject);
            Process process = builder.start();
            started = process;
            long startMillis =
                    process.info().startInstant().map(Instant::toEpochMilli).orElse(0L);
            String start =
                    Processes.start(process.pid()).map(ticks -> " " + ticks).orElse("");
            Files.writeString(pidFile, process.pid() + " " + startMillis + start + "\n");
            return process.toHandle();
        } catch (IOException e) {
            throw new LocalClusterException("cannot start " + name + ": " + e.getMessage(), e);
        }
    }

    /** Returns whether this variable of kvctl's environment is not meant for the process, which would not start. */
    abstract boolean wouldReject(String variable);

    /** Whether this run of kvctl has started it. */
    boolean isStartedHere() {
        return started != null;
    }

    /** Returns whether this run started the process and it exited because of an invalid setting or heap size. */
    public boolean hasRefusedItsSettings() {
        return started != null && process().isEmpty() && started.onExit().join().exitValue() == SETTINGS_REFUSED;
    }

    /** Deletes the pid file of a process that has exited. */
    void forgetProcess() {
        try {
            Files.deleteIfExists(pidFile);
        } catch (IOException e) {
            throw new LocalClusterException("cannot delete " + pidFile + ": " + e.getMessage(), e);
        }
    }

    /** The last lines of the log; if it was started here, only those that it has written since. */
    public List<String> lastLogLines(int count) {
        try (RandomAccessFile file = new RandomAccessFile(log.toFile(), "r")) {
            long from = Math.max(Math.min(earlierLogBytes, file.length()), file.length() - 64L * 1024);
            byte[] tail = new byte[(int) (file.length() - from)];
            file.seek(from);
            file.readFully(tail);
            // A stack trace would displace the line before it, which states the cause and the remedy.
            List<String> lines = new String(tail, StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.matches("\t+(at |\\.\\.\\. \\d+ ).*"))
                    .toList();
            return lines.subList(Math.max(0, lines.size() - count), lines.size());
        } catch (IOException unreadable) {
            return List.of("(" + log + " cannot be read: " + FileErrors.reason(unreadable) + ")");
        }
    }

    private void rotateLog() throws IOException {
        if (Files.exists(log) && Files.size(log) > LOG_BYTES_MAX) {
            Files.move(log, log.resolveSibling(log.getFileName() + ".1"), StandardCopyOption.REPLACE_EXISTING);
        }
    }

    private static boolean began(ProcessHandle handle, long startMillis) {
        return handle.info()
                .startInstant()
                .map(start -> Math.abs(start.toEpochMilli() - startMillis) <= START_TOLERANCE_MILLIS)
                .orElse(startMillis == 0);
    }
}
