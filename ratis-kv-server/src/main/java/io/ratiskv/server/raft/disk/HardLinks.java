package io.ratiskv.server.raft.disk;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks that a data directory supports hard links. Without them, every snapshot would copy the store while no entry is
 * applied, and the store could not be rebuilt from a snapshot.
 */
final class HardLinks {
    private static final Logger LOG = LoggerFactory.getLogger(HardLinks.class);
    private static final Pattern NO_SPACE = Pattern.compile("(?i)no space left|quota exceeded");

    private HardLinks() {}

    /**
     * @param file an existing file in the directory
     * @throws DataDirectoryException if no link to it can be created
     */
    static void require(Path directory, Path file) throws IOException {
        Path link = directory.resolve("link.tmp");
        Files.deleteIfExists(link);
        try {
            Files.createLink(link, file);
        } catch (UnsupportedOperationException | FileSystemException e) {
            if (NO_SPACE.matcher(e.toString()).find()) {
                LOG.warn("Support for hard links in {} was not checked, because its disk is full.", directory);
                return;
            }
            throw new DataDirectoryException(
                    "member.data-directory " + directory + " does not support hard links, which snapshots need (" + e
                            + "). Move it to a file system that does, such as ext4 or XFS.",
                    e);
        }
        Files.delete(link);
    }
}
