package io.ratiskv.cli.archive;

import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;

final class DirectoryTargetContractTest extends ArchiveTargetContract {
    @TempDir
    Path directory;

    @Override
    ArchiveTarget target(String path) {
        return new DirectoryTarget(directory.resolve(path));
    }
}
