package io.ratiskv.cli;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/**
 * Creates a class archive for the tests' members, which halves their startup work. {@code kvctl down} normally creates
 * one, but not on a machine as busy as a build machine.
 */
final class MemberClasses {
    private static final Path HOME = RealKvctl.ROOT.resolve("cli/target/member-classes");

    private static final Path ARCHIVE = HOME.resolve("members.jsa");
    private static final String SILENT = " -Xlog:cds=off -Xlog:cds+dynamic=off";

    private MemberClasses() {}

    /**
     * Returns the JVM options that use the archive, if one can be created. One test JVM creates it while the others
     * wait.
     *
     * @param membersJava the other JVM options of the members
     */
    static synchronized String options(String membersJava) throws IOException {
        boolean javaHasItsOwn = Files.exists(Path.of(System.getProperty("java.home"), "lib/server/classes.jsa"));
        // kvctl splits options at spaces.
        if (!javaHasItsOwn || HOME.toString().contains(" ")) {
            return "";
        }
        Path lock = Files.createDirectories(HOME).resolve("lock");
        try (FileChannel channel = FileChannel.open(lock, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                FileLock held = channel.lock()) {
            if (isOutdated()) {
                make(membersJava);
            }
        }
        return "-XX:SharedArchiveFile=" + ARCHIVE + SILENT;
    }

    private static boolean isOutdated() throws IOException {
        long made = ARCHIVE.toFile().lastModified();
        for (String jar : RealKvctl.membersClassPath().split(":", -1)) {
            if (Path.of(jar).toFile().lastModified() >= made) {
                return true;
            }
        }
        return false;
    }

    private static void make(String membersJava) throws IOException {
        Path draft = HOME.resolve("draft.jsa");
        RealKvctl kvctl = new RealKvctl(HOME, membersJava + " -XX:ArchiveClassesAtExit=" + draft + SILENT);
        String port = Integer.toString(kvctl.basePort());
        try {
            kvctl.here("up", "--secure", "--nodes", "1", "--base-port", port, "--wait", "120s")
                    .expect(0);
            kvctl.here("put", "any", "value").expect(0);
            kvctl.here("down", "--grace", "120s").expect(0);
        } finally {
            kvctl.here("down", "--wipe");
        }
        Files.move(draft, ARCHIVE, StandardCopyOption.ATOMIC_MOVE);
    }
}
