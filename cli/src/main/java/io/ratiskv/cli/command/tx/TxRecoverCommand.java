package io.ratiskv.cli.command.tx;

import static java.util.Objects.requireNonNull;

import io.ratiskv.cli.command.common.CommandGroup;
import io.ratiskv.cli.jdbc.ConnectionFailedException;
import io.ratiskv.cli.output.Row;
import io.ratiskv.cli.output.Units;
import io.ratiskv.cli.session.ExitCode;
import io.ratiskv.cli.session.Session;
import io.ratiskv.client.KvClient;
import io.ratiskv.transactions.NotPreparableException;
import io.ratiskv.transactions.RecoveredBranch;
import io.ratiskv.transactions.RecoveredBranch.State;
import io.ratiskv.transactions.TransactionRecovery;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import javax.sql.DataSource;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "recover",
        description = {
            "Lists the prepared branches in PostgreSQL, MySQL and MariaDB databases, and commits or rolls them back"
                    + " according to the stored decisions.",
            "Does not need a running instance of the service, and is safe while one runs. Exits with"
                    + " 1 if a branch remains prepared or is damaged."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  kvctl tx recover --database 'orders=jdbc:postgresql://db/orders?user=shop' --dry-run",
            "  kvctl tx recover --database 'stock=jdbc:mysql://db/stock?user=shop' \\",
            "      --database-password-file stock=shop.password"
        })
final class TxRecoverCommand implements Callable<Integer> {
    private final Session session;

    @Mixin
    private DatabaseOptions databases = new DatabaseOptions();

    @Mixin
    private NamespaceOption namespace = new NamespaceOption();

    @Option(names = "--dry-run", description = "Only list the branches; change nothing.")
    private boolean dryRun;

    private record Found(String database, RecoveredBranch branch) {}

    TxRecoverCommand(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() throws IOException {
        Map<String, DataSource> sources = databases.sources(session);
        List<Found> found = new ArrayList<>();
        int failure = ExitCode.OK;
        try (KvClient db = session.connect()) {
            Map<String, TransactionRecovery> recoveries = new LinkedHashMap<>();
            sources.forEach(
                    (name, source) -> recoveries.put(name, TransactionRecovery.of(db, namespace.get(), name, source)));
            for (Map.Entry<String, TransactionRecovery> one : recoveries.entrySet()) {
                String name = one.getKey();
                int result = recover(
                        name,
                        requireNonNull(sources.get(name)),
                        one.getValue(),
                        branch -> found.add(new Found(name, branch)));
                failure = Math.max(failure, result);
            }
        } catch (RuntimeException e) {
            if (!found.isEmpty()) {
                print(found);
            }
            throw e;
        }
        if (failure == ExitCode.OK || !found.isEmpty()) {
            print(found);
        }
        long finished = found.stream()
                .filter(one -> one.branch().state() == State.FINISHED)
                .count();
        if (failure != ExitCode.OK) {
            return finished > 0 && !dryRun ? ExitCode.UNKNOWN : failure;
        }
        return finished == found.size() ? ExitCode.OK : ExitCode.NO;
    }

    /** Reports a failure and returns its exit code, so that the other databases are still recovered. */
    private int recover(
            String name, DataSource source, TransactionRecovery recovery, Consumer<RecoveredBranch> results) {
        try {
            checkLogin(name, source);
            if (dryRun) {
                recovery.list(results);
            } else {
                recovery.finish(results);
            }
            return ExitCode.OK;
        } catch (NotPreparableException e) {
            session.console().note("kvctl: " + e.getMessage());
            return ExitCode.USAGE;
        } catch (ConnectionFailedException e) {
            session.console().note("kvctl: " + e.getMessage());
            return e.isRejected() ? ExitCode.USAGE : ExitCode.UNAVAILABLE;
        } catch (SQLException e) {
            session.console().note("kvctl: recovery of database '" + name + "' failed: " + e.getMessage());
            session.console().note("  -> the command can be repeated safely");
            return ExitCode.UNAVAILABLE;
        }
    }

    /** Separates the failures to connect, which have remedies of their own, from those of the recovery. */
    private static void checkLogin(String name, DataSource source) throws ConnectionFailedException {
        try {
            source.getConnection().close();
        } catch (SQLException e) {
            throw ConnectionFailedException.of(name, e);
        }
    }

    private void print(List<Found> found) {
        CommandGroup.list(
                session,
                "branches",
                found.stream().map(TxRecoverCommand::row).toList(),
                "there are no unfinished branches");
    }

    private static Row row(Found found) {
        RecoveredBranch branch = found.branch();
        String decision = switch (branch.decision()) {
            case COMMITTED -> "commit";
            case ROLLED_BACK -> "roll back";
            case UNDECIDED -> branch.state() == State.OTHER_CLUSTER ? "unknown" : "undecided";
        };
        return new Row()
                .text("database", found.database())
                .text("transaction", branch.transaction())
                .text("decision", decision)
                .text("state", branch.state().name().toLowerCase(Locale.ROOT).replace('_', ' '))
                .number(
                        "age",
                        branch.age().orElse(Duration.ZERO).toMillis(),
                        branch.age().map(Units::time).orElse("-"))
                .text("branch", branch.name())
                .text("detail", branch.detail());
    }
}
