package io.ratiskv.cli.command.cluster;

import io.ratiskv.cli.command.common.CommandGroup;
import io.ratiskv.cli.command.common.ConnectedCommand;
import io.ratiskv.cli.output.Format;
import io.ratiskv.cli.output.Row;
import io.ratiskv.cli.session.ExitCode;
import io.ratiskv.client.KvClient;
import io.ratiskv.protocol.units.Units;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "session",
        description =
                "Manages the sessions of clients, in which the cluster stores the responses to writes for retries.",
        footer = {
            "  kvctl session list        show which clients hold the most",
            "  kvctl session close 17    discard the responses of session 17"
        },
        subcommands = {ClientSessionCommand.ListLargest.class, ClientSessionCommand.Close.class})
public final class ClientSessionCommand extends CommandGroup {
    @Command(
            name = "list",
            description =
                    "Lists the sessions with the most bytes of stored responses, the largest first. Needs the permission admin.",
            footer = {"  kvctl session list", "  kvctl session list --limit 1000 -o json"})
    static final class ListLargest extends ConnectedCommand {
        @Option(
                names = "--limit",
                paramLabel = "N",
                description = "Maximum number of sessions, up to 1000. Default: 20.")
        private int limit = 20;

        @Override
        protected int run(KvClient db) {
            List<Row> rows = db.admin().sessions(limit).stream()
                    .map(one -> new Row()
                            .number("session", one.id())
                            .text("identity", one.identity())
                            .text("user", one.user())
                            .number("responses", one.responses())
                            .number("bytes", one.responseBytes(), Units.bytes(one.responseBytes()))
                            .number("idle", one.idle().toMillis(), Units.time(one.idle())))
                    .toList();
            list(session, "sessions", rows, "there are no sessions");
            return ExitCode.OK;
        }
    }

    @Command(
            name = "close",
            description = "Closes a session and discards its stored responses. The outcome of its unanswered writes"
                    + " remains unknown, and none is applied twice. Its client keeps its leases, and opens a new"
                    + " session with its next write. Exits with 1 if there is no such session.",
            footer = {"  kvctl session close 17"})
    static final class Close extends ConnectedCommand {
        @Parameters(index = "0", paramLabel = "ID", description = "ID of the session.")
        private long id;

        @Override
        protected int run(KvClient db) {
            boolean closed = db.admin().closeSession(id);
            String text = closed ? "closed session " + id : "there is no session " + id + " that this user may close";
            session.output(Format.SIMPLE).one(new Row().number("session", id).flag("closed", closed), text);
            return closed ? ExitCode.OK : ExitCode.NO;
        }
    }
}
