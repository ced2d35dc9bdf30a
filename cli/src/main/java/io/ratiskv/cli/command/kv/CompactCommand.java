package io.ratiskv.cli.command.kv;

import io.ratiskv.cli.output.Format;
import io.ratiskv.cli.output.Row;
import io.ratiskv.cli.session.ExitCode;
import io.ratiskv.cli.session.Session;
import io.ratiskv.client.CompactResult;
import io.ratiskv.client.KvClient;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "compact",
        description = "Discards the revision history before a revision. Current values are not affected.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  kvctl compact 1000                  revisions before 1000 can no longer be read",
            "  kvctl status                        shows the newest revision"
        })
public final class CompactCommand implements Callable<Integer> {
    private final Session session;

    @Parameters(index = "0", paramLabel = "REVISION", description = "Oldest revision that remains readable.")
    private long revision;

    public CompactCommand(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        try (KvClient db = session.connect()) {
            CompactResult result = db.admin().compact(revision);
            Row row = new Row()
                    .number("compactRevision", result.compactRevision())
                    .number("revision", result.revision());
            session.output(Format.SIMPLE)
                    .one(row, "compacted to revision " + result.compactRevision() + " of " + result.revision());
            return ExitCode.OK;
        }
    }
}
