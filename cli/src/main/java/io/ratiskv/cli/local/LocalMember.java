package io.ratiskv.cli.local;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;

/** Manages the process and files of one local member. */
public final class LocalMember extends LocalProcess {
    /** Name of the data directory within the member's directory. */
    static final String DATA = "data";

    private final ClusterLayout.Place place;
    private final Path directory;

    LocalMember(ClusterLayout.Place place, Path directory) {
        super("member " + place.id(), directory.resolve("server.log"), directory.resolve("pid"));
        this.place = place;
        this.directory = directory;
    }

    public String id() {
        return place.id();
    }

    public ClusterLayout.Place place() {
        return place;
    }

    Path data() {
        return directory.resolve(DATA);
    }

    @Override
    ProcessHandle start(List<String> command) {
        try {
            Files.createDirectories(data());
            // The member would leave the group its access, and on macOS all users share one.
            PosixFileAttributeView view = Files.getFileAttributeView(data(), PosixFileAttributeView.class);
            if (view != null) {
                view.setPermissions(PosixFilePermissions.fromString("rwx------"));
            }
        } catch (IOException e) {
            throw new LocalClusterException("cannot start " + name() + ": " + e.getMessage(), e);
        }
        return super.start(command);
    }

    @Override
    boolean wouldReject(String variable) {
        return variable.startsWith("RATISKV_GATEWAY_") || variable.equals("RATISKV_JAVA_OPTS");
    }

    /** Returns whether any process has locked the data directory. */
    boolean dataIsInUse() {
        Path lock = data().resolve("lock");
        if (!Files.exists(lock)) {
            return false;
        }
        try (FileChannel file = FileChannel.open(lock, StandardOpenOption.WRITE);
                FileLock free = file.tryLock()) {
            return free == null;
        } catch (IOException e) {
            throw new LocalClusterException("cannot lock " + lock + ": " + e.getMessage(), e);
        }
    }
}
