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
import io.ratiskv.cli.session.Session;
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
            new Group("Members and monitoring", "status|member|top|doctor|console|check"),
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
    public static Map<String, Supplier<Object>> of(Session session, CommandLine line, CommandRunner runner) {
        Map<String, Supplier<Object>> commands = new LinkedHashMap<>();
        commands.put("up", () -> new UpCommand(session));
        commands.put("down", () -> new DownCommand(session));
        commands.put("kill", () -> new KillCommand(session));
        commands.put("status", () -> new StatusCommand(session));
        commands.put("member", () -> MemberCommand.of(session));
        commands.put("cert", () -> CertCommand.of(session));
        commands.put("user", () -> UserCommand.of(session));
        commands.put("role", () -> RoleCommand.of(session));
        commands.put("quota", () -> QuotaCommand.of(session));
        commands.put("security", () -> SecurityCommand.of(session));
        commands.put("apply", () -> new ApplyCommand(session));
        commands.put("export", () -> new ExportCommand(session));
        commands.put("snapshot", () -> SnapshotCommand.of(session));
        commands.put("archive", () -> ArchiveCommand.of(session));
        commands.put("standby", () -> StandbyCommand.of(session));
        commands.put("restore", () -> RestoreCommand.of(session));
        commands.put("top", () -> new TopCommand(session));
        commands.put("doctor", () -> new DoctorCommand(session));
        commands.put("console", () -> new ConsoleCommand(session));
        commands.put("plan", () -> new PlanCommand(session));
        commands.put("check", () -> new CheckCommand(session));
        commands.put("put", () -> new PutCommand(session));
        commands.put("get", () -> new GetCommand(session));
        commands.put("range", () -> new RangeCommand(session));
        commands.put("del", () -> new DelCommand(session));
        commands.put("undo", () -> new UndoCommand(session));
        commands.put("cas", () -> new CasCommand(session));
        commands.put("add", () -> new AddCommand(session));
        commands.put("txn", () -> new TxnCommand(session));
        commands.put("watch", () -> WatchCommand.withList(session));
        commands.put("compact", () -> new CompactCommand(session));
        commands.put("lease", () -> LeaseCommand.of(session));
        commands.put("lock", () -> new LockCommand(session));
        commands.put("elect", () -> new ElectCommand(session));
        commands.put("queue", () -> QueueCommand.of(session));
        commands.put("topic", () -> TopicCommand.of(session));
        commands.put("tx", () -> TxCommand.of(session));
        commands.put("saga", () -> SagaCommand.of(session));
        commands.put("sync", () -> SyncCommand.of(session));
        commands.put("link", () -> LinkCommand.of(session));
        commands.put("bridge", () -> BridgeCommand.of(session));
        commands.put("protect", () -> ProtectCommand.of(session));
        commands.put("load", () -> new LoadCommand(session));
        commands.put("dump", () -> new DumpCommand(session));
        commands.put("etcd", () -> EtcdCommand.of(session));
        commands.put("bench", () -> new BenchCommand(session));
        commands.put("batch", () -> new BatchCommand(session, runner));
        commands.put("shell", () -> new ShellCommand(session, runner, line));
        commands.put("version", () -> new VersionCommand(session));
        commands.put("completion", () -> new CompletionCommand(session, line));
        commands.put("help", () -> new HelpCommand(session, line));
        return commands;
    }
}
