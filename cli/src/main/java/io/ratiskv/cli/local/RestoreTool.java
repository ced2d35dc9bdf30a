package io.ratiskv.cli.local;

import io.ratiskv.protocol.platform.FileTrees;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Runs the server's restore program as a process, because only the server knows the storage format. Calls block until
 * the process exits.
 */
public final class RestoreTool {
    private static final String MAIN_CLASS = "io.ratiskv.server.restore.RestoreMain";

    /** What the JVM prints for {@code -XX:+ExitOnOutOfMemoryError}. */
    private static final String OUT_OF_MEMORY = "Terminating due to java.lang.OutOfMemoryError";

    private final ServerJvm server;
    private final Steps steps;

    /** Receives progress updates. */
    @FunctionalInterface
    public interface Steps {
        void at(String what, long done, long total);
    }

    /**
     * The result of a restore.
     *
     * @param isSecured whether the new cluster requires permissions, so that its members need certificates
     */
    public record Restored(String origin, long revision, long keys, boolean isSecured) {}

    /**
     * The cluster that a restore creates.
     *
     * @param mayKeepName whether it may have the old cluster's name
     * @param keepOwn whether to keep a directory that already belongs to that member of the new cluster, instead of
     *     failing
     * @param resetAccess whether to omit the old users and roles
     * @param directories the data directories by member name
     */
    public record NewCluster(
            String id,
            long revisionsForward,
            boolean mayKeepName,
            boolean keepOwn,
            boolean resetAccess,
            Map<String, Path> directories) {
        List<String> words(List<String> before, String source) {
            List<String> words = new ArrayList<>(before);
            words.addAll(List.of(
                    resetAccess ? "restore-reset-access" : "restore",
                    source,
                    id,
                    Long.toString(revisionsForward),
                    mayKeepName ? "same" : "other",
                    keepOwn ? "keep" : "refuse"));
            directories.forEach((member, directory) -> words.add(member + "=" + directory));
            return words;
        }
    }

    /** The last entry of a member's log; the index is -1 if it has none. */
    public record Position(String clusterId, String member, long term, long index) {}

    /** A member's addresses, as a disk records them. */
    public record Peer(String member, String raftAddress, String clientAddress) {}

    public RestoreTool(ServerJvm server, Steps steps) {
        this.server = server;
        this.steps = steps;
    }

    /**
     * Verifies a backup completely.
     *
     * @param work a directory that must not exist; its parent must have space for the backup's files
     * @throws RestoreException if the backup is invalid
     */
    public void verify(Path file, Path work) throws IOException, InterruptedException {
        run(List.of("verify", file.toString(), work.toString()));
    }

    /**
     * Creates the data directories of a new cluster from a backup.
     *
     * @return null if all directories were kept
     * @throws RestoreException if the restore is rejected; nothing was changed
     */
    public @Nullable Restored restore(Path file, NewCluster cluster) throws IOException, InterruptedException {
        return restored(run(cluster.words(List.of(), file.toString())));
    }

    static @Nullable Restored restored(List<String> done) {
        return done.get(1).isEmpty()
                ? null
                : new Restored(
                        done.get(1),
                        Long.parseLong(done.get(2)),
                        Long.parseLong(done.get(3)),
                        Boolean.parseBoolean(done.get(4)));
    }

    /**
     * Starts a replica that becomes the data directories of a new cluster when it is finished. It holds what an
     * interrupted restore has left there, until {@link ReplicaProcess#keepOnlyWhatLeadsTo}.
     */
    public ReplicaProcess replay(String oldClusterId, NewCluster cluster) throws IOException {
        return replica(cluster.words(List.of("from-archive"), oldClusterId));
    }

    /** Like {@link #replay}, but continues the standby in the one member's directory. */
    public ReplicaProcess promote(String oldClusterId, NewCluster cluster) throws IOException {
        return replica(cluster.words(List.of("from-standby"), oldClusterId));
    }

    /** Opens the replica of a standby, or creates it in an empty directory. */
    public ReplicaProcess standby(Path directory) throws IOException {
        return replica(List.of("standby", directory.toString()));
    }

    /** Starts an empty replica in a new directory below this one, which is deleted when the replica is closed. */
    public ReplicaProcess temporary(Path parent) throws IOException {
        return replica(List.of("temporary", parent.toString()));
    }

    private ReplicaProcess replica(List<String> words) throws IOException {
        return new ReplicaProcess(server.program(MAIN_CLASS, words), steps);
    }

    /** Reads how far a member's data directory reaches. */
    public Position position(Path directory) throws IOException, InterruptedException {
        List<String> done = run(List.of("position", directory.toString()));
        return new Position(done.get(1), done.get(2), Long.parseLong(done.get(3)), Long.parseLong(done.get(4)));
    }

    /**
     * Makes a backup file from a member's data directory.
     *
     * @param lastIndex the entry with which the backup ends; empty for the end of the log
     * @return why the backup lacks entries that the member had; empty if it lacks none
     */
    public String salvage(Path directory, Path file, OptionalLong lastIndex) throws IOException, InterruptedException {
        List<String> words = new ArrayList<>(List.of("salvage", directory.toString(), file.toString()));
        lastIndex.ifPresent(index -> words.add(Long.toString(index)));
        return run(words).get(1);
    }

    /** Replaces the members' addresses in a stopped member's data directory, and returns the result. */
    public List<Peer> relocate(Path directory, String peers) throws IOException, InterruptedException {
        List<String> done = run(List.of("relocate", directory.toString(), peers));
        List<Peer> members = new ArrayList<>();
        for (int i = 1; i < done.size(); i += 3) {
            members.add(new Peer(done.get(i), done.get(i + 1), done.get(i + 2)));
        }
        return members;
    }

    /** Runs the program and returns the fields of its last line of output. */
    private List<String> run(List<String> words) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(server.program(MAIN_CLASS, words))
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        try (BufferedReader out =
                new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
            List<String> last = List.of();
            OptionalLong applying = OptionalLong.empty();
            Optional<Path> work = Optional.empty();
            boolean isOutOfMemory = false;
            for (@Nullable String line = out.readLine(); line != null; line = out.readLine()) {
                last = List.of(line.split("\t", -1));
                switch (last.get(0)) {
                    case "progress" -> {
                        applying = OptionalLong.empty();
                        steps.at(last.get(1), Long.parseLong(last.get(2)), Long.parseLong(last.get(3)));
                    }
                    case "applying" -> applying = OptionalLong.of(Long.parseLong(last.get(1)));
                    case "work" -> work = Optional.of(Path.of(last.get(1)));
                    default -> isOutOfMemory |= line.startsWith(OUT_OF_MEMORY);
                }
            }
            int code = process.waitFor();
            // A JVM that runs out of memory exits without cleaning up.
            if (work.filter(Files::exists).isPresent()) {
                FileTrees.delete(work.get());
            }
            return switch (last.isEmpty() ? "" : last.get(0)) {
                case "done" -> last;
                case "refused" -> throw new RestoreException(last.get(1), last.get(2));
                case "failed" -> throw new IOException(last.get(1) + wayAround(applying));
                default ->
                    throw new IOException(withoutResult(code, isOutOfMemory, !last.isEmpty()) + wayAround(applying));
            };
        } finally {
            process.destroy();
        }
    }

    private String withoutResult(int code, boolean isOutOfMemory, boolean hasStarted) {
        if (isOutOfMemory) {
            return "the server's restore program ran out of memory with a heap of " + server.heap()
                    + "; repeat the command with a larger --heap, or with -Xmx in KVCTL_SERVER_JAVA_OPTS";
        }
        return "the server's restore program exited with code " + code + " and no result; "
                + (hasStarted
                        ? "it may have been killed, for example because this machine has too little memory"
                        : "check that the server's jars are installed ('kvctl up' needs them too)");
    }

    private static String wayAround(OptionalLong applying) {
        return applying.isEmpty()
                ? ""
                : ". It was applying entry " + applying.getAsLong()
                        + ", and has made no backup. If that entry cannot be" + " applied, --to-index "
                        + (applying.getAsLong() - 1) + " omits it and all later ones";
    }
}
