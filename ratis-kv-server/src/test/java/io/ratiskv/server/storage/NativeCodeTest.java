package io.ratiskv.server.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NativeCodeTest {
    private static final FileTime LONG_AGO = FileTime.fromMillis(1_000_000);

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({
        "Error loading shared library libstdc++.so.6: No such file or directory, apk add libstdc++",
        "libstdc++.so.6: version GLIBCXX_3.4.30 not found, too old",
        "libc.musl-x86_64.so.1: cannot open shared object file, ROCKSDB_MUSL_LIBC",
        "Can't find dependent libraries, Visual C++",
        "failed to map segment from shared object, java.io.tmpdir"
    })
    void a_failure_to_load_is_reported_with_its_cause_and_remedy(String cause, String remedy) {
        assertThat(NativeCode.explain(new UnsatisfiedLinkError(cause))).contains(cause, remedy);
    }

    @Test
    void the_native_library_is_unpacked_once_and_reused_by_later_runs() throws IOException {
        Path file = kept();
        Files.setLastModifiedTime(file, LONG_AGO);
        assertThat(kept()).isEqualTo(file);
        assertThat(Files.getLastModifiedTime(file)).isEqualTo(LONG_AGO);
    }

    @Test
    void an_incomplete_copy_is_unpacked_again() throws IOException {
        Path file = kept();
        byte[] whole = Files.readAllBytes(file);
        Files.write(file, new byte[whole.length / 2]);
        assertThat(kept()).hasBinaryContent(whole);
    }

    @Test
    void concurrent_starts_unpack_one_library_file_and_leave_no_temporary_files() throws IOException {
        List<CompletableFuture<Path>> starts = IntStream.range(0, 4)
                .mapToObj(i -> CompletableFuture.supplyAsync(this::kept))
                .toList();
        Path file = kept();
        starts.forEach(start -> assertThat(start.join()).isEqualTo(file));
        try (Stream<Path> files = Files.walk(directory)) {
            assertThat(files.filter(Files::isRegularFile)).containsExactly(file);
        }
    }

    @Test
    void no_library_path_is_returned_if_the_cache_directory_is_unusable() throws IOException {
        Path file = Files.createFile(directory.resolve("file"));
        assertThat(NativeCode.keptIn(file)).isNull();
    }

    private Path kept() {
        return Objects.requireNonNull(NativeCode.keptIn(directory)).resolve(NativeCode.FILE);
    }
}
