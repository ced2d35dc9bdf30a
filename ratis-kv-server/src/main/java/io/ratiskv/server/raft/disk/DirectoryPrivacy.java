package io.ratiskv.server.raft.disk;

import io.ratiskv.protocol.platform.FileErrors;
import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps other users of the machine out of a data directory. The access of its group and the setgid bit stay, because
 * Kubernetes' {@code fsGroup} depends on them. Thread-safe.
 */
final class DirectoryPrivacy {
    private static final Logger LOG = LoggerFactory.getLogger(DirectoryPrivacy.class);
    private static final String MODE = "unix:mode";
    private static final int PERMISSIONS = 07777;
    private static final int OTHERS = 0007;
    private static final int OTHERS_SEARCH = 0001;
    private static final int SETGID = 02000;

    private DirectoryPrivacy() {}

    /** Call it only for a directory that is known to be a member's, so that a wrong path changes nothing. */
    static void enforce(Path root) throws IOException {
        if (!root.getFileSystem().supportedFileAttributeViews().contains("unix")) {
            return;
        }
        try {
            excludeOthers(root);
        } catch (FileSystemException notOwner) {
            enforceBelow(root);
        }
    }

    /**
     * Protects the entries of a directory that this process does not own, such as the root of a volume. Ratis and
     * RocksDB create theirs with the process's umask, so that is changed too.
     */
    static void enforceBelow(Path root) throws IOException {
        umask(umask(0077) | OTHERS);
        protectEntries(root, DirectoryPrivacy::excludeOthers);
    }

    /** Removes the access of other users from one file. */
    interface Chmod {
        void excludeOthers(Path path) throws IOException;
    }

    static void protectEntries(Path root, Chmod chmod) throws IOException {
        List<Path> entries;
        try (Stream<Path> listed = Files.list(root)) {
            entries = listed.toList();
        }
        for (Path entry : entries) {
            String name = entry.getFileName().toString();
            try {
                // The others belong to the file system.
                if (!name.equals("lost+found") && !name.startsWith(".")) {
                    chmod.excludeOthers(entry);
                }
            } catch (FileSystemException e) {
                reportOpen(root, e);
            }
        }
    }

    private static void reportOpen(Path root, FileSystemException e) throws IOException {
        for (Path above = root.toRealPath(); above != null; above = above.getParent()) {
            if ((modeOf(above) & OTHERS_SEARCH) == 0) {
                return;
            }
        }
        String problem = "other users can read " + e.getFile() + ", and this process cannot change that ("
                + FileErrors.reason(e) + "). As its owner, run: chmod o= " + root;
        if ((modeOf(root) & SETGID) == 0) {
            throw new IOException(problem, e);
        }
        // The mark of fsGroup. A pod whose user id has changed cannot run chmod, nor see the directories of its node.
        LOG.warn("Unless this is the volume of a pod, {}", problem);
    }

    private static int modeOf(Path path) throws IOException {
        return (Integer) Files.getAttribute(path, MODE) & PERMISSIONS;
    }

    static void excludeOthers(Path path) throws IOException {
        int mode = modeOf(path);
        if ((mode & OTHERS) != 0) {
            Files.setAttribute(path, MODE, mode & ~OTHERS);
        }
    }

    /** Returns the previous mask. */
    @SuppressWarnings("restricted") // Java has no other way to set the umask.
    private static int umask(int mask) throws IOException {
        Linker linker = Linker.nativeLinker();
        MethodHandle umask = linker.downcallHandle(
                linker.defaultLookup().findOrThrow("umask"),
                FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT));
        try {
            return (int) umask.invokeExact(mask) & 0777;
        } catch (Throwable e) {
            throw new IOException("cannot set the umask", e);
        }
    }
}
