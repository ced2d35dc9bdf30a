package io.ratiskv.protocol.platform;

import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/**
 * Performs the operations that differ between operating systems. No other class decides by the name of the system;
 * those that use an optional feature, such as epoll or POSIX permissions, test for that feature. Thread-safe.
 */
public enum Platform {
    LINUX,
    /** macOS, and every system that is not recognized. */
    UNIX,
    WINDOWS;

    public static final Platform CURRENT = named(System.getProperty("os.name", ""));

    static Platform named(String system) {
        if (system.startsWith("Windows")) {
            return WINDOWS;
        }
        return system.equals("Linux") ? LINUX : UNIX;
    }

    public boolean supportsProduction() {
        return this == LINUX;
    }

    /** Makes the content of a file durable. Windows syncs only a file that is open for writing. */
    public static void syncFile(Path file) throws IOException {
        force(file, StandardOpenOption.WRITE);
    }

    /** Makes the entries of a directory durable. Does nothing on Windows, where Java cannot open a directory. */
    public void syncDirectory(Path directory) throws IOException {
        if (this != WINDOWS) {
            force(directory, StandardOpenOption.READ);
        }
    }

    private static void force(Path path, StandardOpenOption access) throws IOException {
        try (FileChannel channel = FileChannel.open(path, access)) {
            channel.force(true);
        }
    }

    /**
     * Returns the prefix of a command that must not receive the terminal's Ctrl-C. On Windows, Java gives the process
     * its own console. macOS has no such program, so the process stays in the job that started it.
     */
    public List<String> detach() {
        String setsid = "/usr/bin/setsid";
        return this != WINDOWS && Files.isExecutable(Path.of(setsid)) ? List.of(setsid) : List.of();
    }

    /** Returns whether {@code /proc} and {@code /sys} describe this system. Under Wine, they describe the host. */
    public boolean hasKernelFiles() {
        return this == LINUX;
    }

    /** Returns whether a file can always be deleted at once, even while it or a hard link to it is open. */
    public boolean deletesOpenFiles() {
        return this != WINDOWS;
    }

    public File nullDevice() {
        return new File(this == WINDOWS ? "NUL" : "/dev/null");
    }

    /** Returns the program and arguments that run a command line in the system's shell. */
    public List<String> inShell(String line) {
        return this == WINDOWS ? List.of("cmd", "/d", "/s", "/c", '"' + line + '"') : List.of("sh", "-c", line);
    }

    /** Returns a command with which a user can find the process that listens on a TCP port. */
    public String findListener(int port) {
        return switch (this) {
            case LINUX -> "ss -ltnp sport = :" + port;
            case UNIX -> "lsof -i :" + port;
            case WINDOWS -> "netstat -ano | findstr :" + port;
        };
    }
}
