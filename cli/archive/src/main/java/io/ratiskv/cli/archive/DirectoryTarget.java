package io.ratiskv.cli.archive;

import static java.util.Objects.requireNonNull;

import io.ratiskv.protocol.platform.FileErrors;
import io.ratiskv.protocol.platform.Platform;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Stores an archive in a directory. An object is written to a draft and synced, and then hard-linked under its name,
 * which fails atomically if the name is taken, also on NFS. {@link DirectoryAccess} has the modes.
 */
public final class DirectoryTarget implements ArchiveTarget {
    private static final String DRAFTS = "drafts";

    /** A draft of this age was left by a crash. */
    private static final Duration DRAFT_AGE_MAX = Duration.ofDays(1);

    /** Errors that waiting does not cure, and for which Java has no class. */
    private static final Pattern PERMANENT =
            Pattern.compile("(Is|Not) a directory|Read-only file system|Operation not (permitted|supported)");

    private final Path root;
    private final Consumer<String> notes;
    private final AtomicBoolean isPrepared = new AtomicBoolean();

    /** For callers that need no warnings. */
    public DirectoryTarget(Path root) {
        this(root, note -> {});
    }

    /** @param notes receives warnings */
    public DirectoryTarget(Path root, Consumer<String> notes) {
        this.root = root.toAbsolutePath();
        this.notes = notes;
    }

    @Override
    public boolean create(String name, byte[] content) throws IOException {
        Path file = root.resolve(name);
        Path folder = requireNonNull(file.getParent());
        try {
            DirectoryAccess access = DirectoryAccess.of(root, root.resolve(DRAFTS));
            createDirectory(root.resolve(DRAFTS), access);
            createDirectory(folder, access);
            if (!isPrepared.getAndSet(true)) {
                deleteOldDrafts();
                restrictFolders(access);
            }
            Path draft = root.resolve(DRAFTS).resolve(UUID.randomUUID().toString());
            try {
                access.createFile(draft);
                Files.write(draft, content, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS);
                Platform.syncFile(draft);
                boolean isCreated = link(file, draft);
                // The other writer may not have synced it yet, and the caller builds on it.
                Platform.CURRENT.syncDirectory(folder);
                return isCreated;
            } finally {
                Files.deleteIfExists(draft);
            }
        } catch (IOException e) {
            throw failure("write", name, e);
        }
    }

    private static boolean link(Path file, Path draft) throws IOException {
        try {
            Files.createLink(file, draft);
            return true;
        } catch (FileAlreadyExistsException taken) {
            return false;
        }
    }

    private void createDirectory(Path directory, DirectoryAccess access) throws IOException {
        if (Files.isDirectory(directory)) {
            return;
        }
        Path parent = requireNonNull(directory.getParent());
        createDirectory(parent, access);
        if (directory.startsWith(root)) {
            access.createDirectory(directory);
        } else {
            // A directory above the archive may hold other things, so it gets the usual mode.
            Files.createDirectories(directory);
        }
        Platform.CURRENT.syncDirectory(parent);
    }

    private void restrictFolders(DirectoryAccess access) {
        for (String folder : List.of(DRAFTS, "log", "bases", "files")) {
            try {
                access.restrict(root.resolve(folder));
            } catch (IOException e) {
                notes.accept("warning: other users may be able to read the archive: "
                        + failure("change the mode of", folder, e).getMessage());
            }
        }
    }

    private void deleteOldDrafts() throws IOException {
        long limit = System.currentTimeMillis() - DRAFT_AGE_MAX.toMillis();
        for (Path draft : children(root.resolve(DRAFTS))) {
            if (draft.toFile().lastModified() < limit) {
                Files.deleteIfExists(draft);
            }
        }
    }

    @Override
    public Optional<byte[]> read(String name) throws IOException {
        try (InputStream in = Files.newInputStream(root.resolve(name))) {
            return Optional.of(in.readNBytes(OBJECT_BYTES_MAX));
        } catch (NoSuchFileException absent) {
            return Optional.empty();
        } catch (IOException e) {
            throw failure("read", name, e);
        }
    }

    @Override
    public List<String> list(String folder, String after) throws IOException {
        List<String> names = new ArrayList<>();
        try {
            collect(folder, after, names);
        } catch (IOException e) {
            throw failure("list", folder, e);
        }
        Collections.sort(names);
        return names;
    }

    private void collect(String folder, String after, List<String> names) throws IOException {
        for (Path child : children(root.resolve(folder))) {
            String name = folder + child.getFileName();
            if (name.compareTo(after) <= 0 && !after.startsWith(name + "/")) {
                continue;
            }
            if (Files.isDirectory(child)) {
                collect(name + "/", after, names);
            } else {
                names.add(name);
            }
        }
    }

    private static List<Path> children(Path directory) throws IOException {
        try (Stream<Path> children = Files.list(directory)) {
            return children.toList();
        } catch (NoSuchFileException absent) {
            return List.of();
        } catch (UncheckedIOException e) {
            throw requireNonNull(e.getCause());
        }
    }

    @Override
    public void delete(String name) throws IOException {
        try {
            Path file = root.resolve(name);
            Files.deleteIfExists(file);
            Path folder = requireNonNull(file.getParent());
            if (root.relativize(folder).getNameCount() > 1) {
                deleteIfEmpty(folder);
            } else {
                // A base must be gone for good before its files are deleted.
                Platform.CURRENT.syncDirectory(folder);
            }
        } catch (NoSuchFileException absent) {
            // Another archiver has deleted its folder too.
        } catch (IOException e) {
            throw failure("delete", name, e);
        }
    }

    private static boolean deleteIfEmpty(Path folder) throws IOException {
        try {
            return Files.deleteIfExists(folder);
        } catch (DirectoryNotEmptyException inUse) {
            return false;
        }
    }

    private IOException failure(String verb, String name, IOException cause) {
        String reason = cause instanceof AccessDeniedException
                ? "permission denied; an archive is private to the user who writes it, unless it is shared with a group"
                        + " (see docs/operate/archive.md)"
                : cause instanceof FileAlreadyExistsException file
                        ? file.getFile() + " is not a directory"
                        : FileErrors.reason(cause);
        String message = "cannot " + verb + " " + root.resolve(name) + ": " + reason;
        boolean isPermanent = cause instanceof AccessDeniedException
                || cause instanceof FileAlreadyExistsException
                || cause instanceof NotDirectoryException
                || PERMANENT.matcher(reason).find();
        return isPermanent ? new TargetException(message, false, cause) : new IOException(message, cause);
    }

    @Override
    public String location() {
        return root.toString();
    }

    @Override
    public Duration pieceInterval() {
        return Duration.ofSeconds(1);
    }
}
