package io.ratiskv.cli.command.backup;

import io.ratiskv.cli.command.common.CommandGroup;
import io.ratiskv.cli.session.Session;
import picocli.CommandLine;
import picocli.CommandLine.Command;

@Command(
        name = "standby",
        description = {"Keeps a data directory up to date with an archive, and turns it into a member of a new cluster."
        },
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {
            "  kvctl standby run s3://backups/shop --data-dir /data",
            "  kvctl standby promote --data-dir /data --member n1 --new-cluster-id shop-2"
        })
public final class StandbyCommand extends CommandGroup {
    private StandbyCommand() {}

    /** Creates the command with its subcommands. */
    public static CommandLine of(Session session) {
        return new CommandLine(new StandbyCommand())
                .addSubcommand(new StandbyRunCommand(session))
                .addSubcommand(new StandbyPromoteCommand(session));
    }
}
