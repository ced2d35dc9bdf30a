package io.ratiskv.cli.command.backup;

import io.ratiskv.cli.command.common.CommandGroup;
import io.ratiskv.cli.session.Session;
import picocli.CommandLine;
import picocli.CommandLine.Command;

@Command(
        name = "archive",
        description = {
            "Keeps a continuous archive of a cluster, in a directory or in S3-compatible storage. 'kvctl snapshot restore'"
                    + " restores any point of it, and 'kvctl standby' follows it."
        },
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {"  kvctl archive run s3://backups/shop --keep 14d", "  kvctl archive show s3://backups/shop"})
public final class ArchiveCommand extends CommandGroup {
    private ArchiveCommand() {}

    /** Creates the command with its subcommands. */
    public static CommandLine of(Session session) {
        return new CommandLine(new ArchiveCommand())
                .addSubcommand(new ArchiveRunCommand(session))
                .addSubcommand(new ArchiveShowCommand(session));
    }
}
