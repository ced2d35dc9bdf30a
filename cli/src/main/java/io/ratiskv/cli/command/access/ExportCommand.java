package io.ratiskv.cli.command.access;

import io.ratiskv.cli.apply.DefinitionsExport;
import io.ratiskv.cli.command.common.ConnectedCommand;
import io.ratiskv.cli.output.Format;
import io.ratiskv.cli.output.Row;
import io.ratiskv.cli.session.ExitCode;
import io.ratiskv.client.KvClient;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "export",
        description = {
            "Prints users, roles, quotas, queues, topics and bindings as a file for 'kvctl apply'.",
            "The file has no secrets, and no bindings of other users. To export keys, use 'kvctl dump'."
        },
        footer = {"  kvctl export > access.yaml"})
public final class ExportCommand extends ConnectedCommand {
    /** Has no effect, because every export has the key. */
    @Option(names = "--defaults", paramLabel = "RELEASE", hidden = true)
    @SuppressWarnings("unused") // picocli needs a field
    private String defaults = "";

    @Override
    protected int run(KvClient db) throws IOException {
        String text = DefinitionsExport.of(db);
        session.output(Format.SIMPLE).one(new Row().text("file", text), text.stripTrailing());
        if (session.console().out().checkError()) {
            throw new IOException("the export is incomplete, because standard output could not be written");
        }
        return ExitCode.OK;
    }
}
