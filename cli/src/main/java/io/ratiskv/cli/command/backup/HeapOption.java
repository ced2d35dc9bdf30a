package io.ratiskv.cli.command.backup;

import io.ratiskv.cli.local.RestoreTool;
import io.ratiskv.cli.local.ServerJvm;
import io.ratiskv.cli.session.UsageException;
import java.util.List;
import picocli.CommandLine.Option;

/** Sizes the process that applies a log. */
final class HeapOption {
    @Option(
            names = "--heap",
            paramLabel = "SIZE",
            description = "Java heap of the process that applies the log. Use that of a member if many messages wait in"
                    + " queues. Default: 1g.")
    private String heap = "1g";

    RestoreTool tool(RestoreTool.Steps steps) {
        if (!heap.matches("[0-9]{1,9}[mMgG]")) {
            throw new UsageException("--heap must be a size such as 512m or 4g");
        }
        return new RestoreTool(ServerJvm.ofProcess(heap, List.of()), steps);
    }
}
