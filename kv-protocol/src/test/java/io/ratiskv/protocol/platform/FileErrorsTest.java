package io.ratiskv.protocol.platform;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystemLoopException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FileErrorsTest {
    @Test
    void a_message_that_is_only_a_path_gets_its_cause() {
        assertThat(Stream.of(
                                new NoSuchFileException("a"),
                                new AccessDeniedException("a", "b", null),
                                new FileAlreadyExistsException("a"),
                                new NotDirectoryException("a"),
                                new DirectoryNotEmptyException("a"),
                                new FileSystemLoopException("a"),
                                new FileSystemException("a", null, "Read-only file system"))
                        .map(FileErrors::describe))
                .containsExactly(
                        "a: no such file or directory",
                        "a -> b: permission denied",
                        "a: a file with this name already exists",
                        "a: not a directory",
                        "a: the directory is not empty",
                        "a: FileSystemLoopException",
                        "a: Read-only file system");
    }

    @Test
    void a_missing_directory_is_named(@TempDir Path directory) {
        Path missing = directory.resolve("$1");

        assertThat(FileErrors.describe(
                        new NoSuchFileException(missing.resolve("a").toString())))
                .endsWith(": the directory " + missing + " does not exist");
    }

    @Test
    void a_message_that_quotes_such_a_message_gets_the_cause_and_one_that_explains_it_is_unchanged() {
        AccessDeniedException denied = new AccessDeniedException("a");

        assertThat(FileErrors.describe(new IOException("cannot start n1: a; repeat the command", denied)))
                .isEqualTo("cannot start n1: a: permission denied; repeat the command");
        assertThat(FileErrors.describe(new UncheckedIOException(denied))).endsWith(": a: permission denied");
        assertThat(FileErrors.describe(new IOException("this user may not read a; check its mode", denied)))
                .isEqualTo("this user may not read a; check its mode");
    }
}
