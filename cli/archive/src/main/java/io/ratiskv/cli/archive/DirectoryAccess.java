package io.ratiskv.cli.archive;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;

/**
 * Decides who can access what a {@link DirectoryTarget} creates. An archive holds all data, so that is only the owner,
 * unless the archive's directory has the setgid bit: then its group gets the access that it has to that directory. The
 * rule depends only on the directory, so it holds for every process that writes the archive, whatever its umask.
 *
 * @param groupBits the group's part of a directory's mode; 0 if the archive is private
 * @param owner the user who receives what root creates, and who could not read it otherwise
 */
record DirectoryAccess(boolean isUnix, int groupBits, int owner) {
    private static final String MODE = "unix:mode";
    private static final String UID = "unix:uid";
    private static final int SETGID = 02000;
    private static final int GROUP = 0070;
    private static final int GROUP_READ = 0040;
    private static final int OTHERS = 0007;
    private static final int OWNER_OF_DIRECTORY = 0700;
    private static final int OWNER_OF_FILE = 0600;

    /** @param drafts shows who writes the archive; until it exists, the owner of {@code root} does */
    static DirectoryAccess of(Path root, Path drafts) throws IOException {
        boolean isUnix = root.getFileSystem().supportedFileAttributeViews().contains("unix");
        if (!isUnix || !Files.exists(root)) {
            return new DirectoryAccess(isUnix, 0, 0);
        }
        int mode = number(root, MODE);
        return new DirectoryAccess(
                true, (mode & SETGID) == 0 ? 0 : mode & GROUP, number(Files.exists(drafts) ? drafts : root, UID));
    }

    void createFile(Path file) throws IOException {
        Files.createFile(file, initially("rw-------"));
        adjust(file, OWNER_OF_FILE | (groupBits & GROUP_READ));
    }

    /** Does nothing if another process has just created it. */
    void createDirectory(Path directory) throws IOException {
        try {
            Files.createDirectory(directory, initially("rwx------"));
        } catch (FileAlreadyExistsException taken) {
            if (Files.isDirectory(directory)) {
                return;
            }
            throw taken;
        }
        adjust(directory, SETGID | OWNER_OF_DIRECTORY | groupBits);
    }

    /** Makes a folder private that release 0.3 created with the umask, which protects the files in it too. */
    void restrict(Path folder) throws IOException {
        int excluded = groupBits == 0 ? GROUP | OTHERS : OTHERS;
        if (isUnix && Files.isDirectory(folder) && (number(folder, MODE) & excluded) != 0) {
            Files.setAttribute(
                    folder, MODE, groupBits == 0 ? OWNER_OF_DIRECTORY : SETGID | OWNER_OF_DIRECTORY | groupBits);
        }
    }

    private FileAttribute<?>[] initially(String permissions) {
        return isUnix
                ? new FileAttribute<?>[] {
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
                }
                : new FileAttribute<?>[0];
    }

    private void adjust(Path created, int sharedMode) throws IOException {
        if (groupBits != 0) {
            Files.setAttribute(created, MODE, sharedMode, LinkOption.NOFOLLOW_LINKS);
        }
        if (owner != 0 && number(created, UID) == 0) {
            Files.setAttribute(created, UID, owner, LinkOption.NOFOLLOW_LINKS);
        }
    }

    private static int number(Path path, String attribute) throws IOException {
        return (Integer) Files.getAttribute(path, attribute);
    }
}
