package io.ratiskv.cli.command.backup;

import io.ratiskv.cli.command.common.CommandGroup;
import io.ratiskv.cli.session.Session;
import picocli.CommandLine;
import picocli.CommandLine.Command;

@Command(
        name = "snapshot",
        description = {
            "Saves a backup of a running cluster, verifies it, and restores it into a new cluster.",
            "A backup contains every write that was acknowledged before 'save' started.",
            "'take' does not create a backup: it makes members snapshot their own state, so that they"
                    + " restart faster and keep a shorter log."
        },
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {
            "  kvctl snapshot save monday.backup",
            "  kvctl snapshot verify monday.backup",
            "  kvctl snapshot restore monday.backup --dir ./restored --nodes 5",
            "  kvctl snapshot schedule --every 1h --keep 24 --directory /backups",
            "  kvctl snapshot take n2"
        })
public final class SnapshotCommand extends CommandGroup {
    private SnapshotCommand() {}

    /** Creates the command with its subcommands. */
    public static CommandLine of(Session session) {
        return new CommandLine(new SnapshotCommand())
                .addSubcommand(new SnapshotSaveCommand(session))
                .addSubcommand(new SnapshotInspectCommand(session))
                .addSubcommand(new SnapshotVerifyCommand(session))
                .addSubcommand(new SnapshotRestoreCommand(session))
                .addSubcommand(new SnapshotSalvageCommand(session))
                .addSubcommand(new SnapshotScheduleCommand(session))
                .addSubcommand(new SnapshotTakeCommand(session));
    }
}
