package io.ratiskv.cli.command;

import io.ratiskv.cli.command.access.ApplyCommand;
import io.ratiskv.cli.command.access.CertCommand;
import io.ratiskv.cli.command.access.ExportCommand;
import io.ratiskv.cli.command.access.QuotaCommand;
import io.ratiskv.cli.command.access.RoleCommand;
import io.ratiskv.cli.command.access.SecurityCommand;
import io.ratiskv.cli.command.access.UserCommand;
import io.ratiskv.cli.command.backup.ArchiveCommand;
import io.ratiskv.cli.command.backup.RestoreCommand;
import io.ratiskv.cli.command.backup.SnapshotCommand;
import io.ratiskv.cli.command.backup.StandbyCommand;
import io.ratiskv.cli.command.bench.BenchCommand;
import io.ratiskv.cli.command.bench.PlanCommand;
import io.ratiskv.cli.command.cluster.CheckCommand;
import io.ratiskv.cli.command.cluster.ClientSessionCommand;
import io.ratiskv.cli.command.cluster.ConsoleCommand;
import io.ratiskv.cli.command.cluster.DoctorCommand;
import io.ratiskv.cli.command.cluster.DownCommand;
import io.ratiskv.cli.command.cluster.KillCommand;
import io.ratiskv.cli.command.cluster.MemberCommand;
import io.ratiskv.cli.command.cluster.StatusCommand;
import io.ratiskv.cli.command.cluster.TopCommand;
import io.ratiskv.cli.command.cluster.UpCommand;
import io.ratiskv.cli.command.etcd.EtcdCommand;
import io.ratiskv.cli.command.kv.AddCommand;
import io.ratiskv.cli.command.kv.CasCommand;
import io.ratiskv.cli.command.kv.CompactCommand;
import io.ratiskv.cli.command.kv.DelCommand;
import io.ratiskv.cli.command.kv.DumpCommand;
import io.ratiskv.cli.command.kv.GetCommand;
import io.ratiskv.cli.command.kv.LoadCommand;
import io.ratiskv.cli.command.kv.PutCommand;
import io.ratiskv.cli.command.kv.RangeCommand;
import io.ratiskv.cli.command.kv.TxnCommand;
import io.ratiskv.cli.command.kv.UndoCommand;
import io.ratiskv.cli.command.kv.WatchCommand;
import io.ratiskv.cli.command.lease.ElectCommand;
import io.ratiskv.cli.command.lease.LeaseCommand;
import io.ratiskv.cli.command.lease.LockCommand;
import io.ratiskv.cli.command.lease.ProtectCommand;
import io.ratiskv.cli.command.queue.BridgeCommand;
import io.ratiskv.cli.command.queue.LinkCommand;
import io.ratiskv.cli.command.queue.QueueCommand;
import io.ratiskv.cli.command.queue.TopicCommand;
import io.ratiskv.cli.command.sync.SyncCommand;
import io.ratiskv.cli.command.tx.SagaCommand;
import io.ratiskv.cli.command.tx.TxCommand;
import io.ratiskv.cli.session.CommandRunner;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import picocli.CommandLine;

/**
 * Lists the top-level commands. They are created lazily, because building the picocli model
 * of all of them would slow down every start.
 */
public final class Commands {
    /** Commands that need the model of all other commands. */
    public static final Set<String> DESCRIBE_ALL = Set.of("help", "completion", "shell");

    /** The groups of the help and of the reference page, in their order. Every command is in one group. */
    public static final List<Group> GROUPS = List.of(
            new Group("Keys", "put|get|range|del|undo|cas|add|txn|watch|compact"),
            new Group("Import and export", "load|dump|etcd"),
            new Group("Leases and locks", "lease|lock|elect|protect"),
            new Group("Queues and topics", "queue|topic|link|bridge"),
            new Group("Outboxes and table sync", "sync"),
            new Group("Transactions and sagas", "tx|saga"),
            new Group("Local clusters", "up|down|kill"),
            new Group("Members and monitoring", "status|member|session|top|doctor|console|check"),
            new Group("Security and quotas", "cert|user|role|quota|security|apply|export"),
            new Group("Backups and archives", "snapshot|archive|standby|restore"),
            new Group("Capacity", "plan|bench"),
            new Group("Scripts and help", "batch|shell|version|completion|help"));

    /** A heading, and a regular expression for the names of the commands below it. */
    public record Group(String title, String names) {}

    private Commands() {}

    /**
     * Returns a factory for each command, by name.
     *
     * @param line the root command line, which completion and help describe
     * @param runner runs the lines of {@code batch} and {@code shell}
     */
    public static Map<String, Supplier<Object>> of(CommandLine line, CommandRunner runner) {
        Map<String, Supplier<Object>> commands = new LinkedHashMap<>();
        commands.put("up", UpCommand::new);
        commands.put("down", DownCommand::new);
        commands.put("kill", KillCommand::new);
        commands.put("status", StatusCommand::new);
        commands.put("member", MemberCommand::new);
        commands.put("session", ClientSessionCommand::new);
        commands.put("cert", CertCommand::new);
        commands.put("user", UserCommand::new);
        commands.put("role", RoleCommand::new);
        commands.put("quota", QuotaCommand::new);
        commands.put("security", SecurityCommand::new);
        commands.put("apply", ApplyCommand::new);
        commands.put("export", ExportCommand::new);
        commands.put("snapshot", SnapshotCommand::new);
        commands.put("archive", ArchiveCommand::new);
        commands.put("standby", StandbyCommand::new);
        commands.put("restore", RestoreCommand::new);
        commands.put("top", TopCommand::new);
        commands.put("doctor", DoctorCommand::new);
        commands.put("console", ConsoleCommand::new);
        commands.put("plan", PlanCommand::new);
        commands.put("check", CheckCommand::new);
        commands.put("put", PutCommand::new);
        commands.put("get", GetCommand::new);
        commands.put("range", RangeCommand::new);
        commands.put("del", DelCommand::new);
        commands.put("undo", UndoCommand::new);
        commands.put("cas", CasCommand::new);
        commands.put("add", AddCommand::new);
        commands.put("txn", TxnCommand::new);
        commands.put("watch", WatchCommand::new);
        commands.put("compact", CompactCommand::new);
        commands.put("lease", LeaseCommand::new);
        commands.put("lock", LockCommand::new);
        commands.put("elect", ElectCommand::new);
        commands.put("queue", QueueCommand::new);
        commands.put("topic", TopicCommand::new);
        commands.put("tx", TxCommand::new);
        commands.put("saga", SagaCommand::new);
        commands.put("sync", SyncCommand::new);
        commands.put("link", LinkCommand::new);
        commands.put("bridge", BridgeCommand::new);
        commands.put("protect", ProtectCommand::new);
        commands.put("load", LoadCommand::new);
        commands.put("dump", DumpCommand::new);
        commands.put("etcd", EtcdCommand::new);
        commands.put("bench", BenchCommand::new);
        commands.put("batch", () -> new BatchCommand(runner));
        commands.put("shell", () -> new ShellCommand(runner, line));
        commands.put("version", VersionCommand::new);
        commands.put("completion", () -> new CompletionCommand(line));
        commands.put("help", () -> new HelpCommand(line));
        return commands;
    }
}
