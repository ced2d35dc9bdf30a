package io.ratiskv.cli.command.kv;

import io.ratiskv.cli.command.common.EncodingOptions;
import io.ratiskv.cli.command.common.KeySelection;
import io.ratiskv.cli.command.common.SessionCommand;
import io.ratiskv.cli.command.common.ShutdownSignal;
import io.ratiskv.cli.output.Format;
import io.ratiskv.cli.session.ExitCode;
import io.ratiskv.cli.session.UsageException;
import io.ratiskv.client.ClientClosedException;
import io.ratiskv.client.CompactedException;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Watch;
import io.ratiskv.client.WatchItem;
import io.ratiskv.client.WatchStream;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
        name = "watch",
        description = "Prints changes to keys as they happen, each exactly once and in order, even across lost"
                + " connections and leader changes. Runs until Ctrl-C or SIGTERM, then exits with 0. Exits"
                + " with 5 if it would miss changes, because they have been compacted. With -o json,"
                + " prints one JSON document per line.",
        footer = {
            "  kvctl watch greeting                          one key",
            "  kvctl watch country/ --prefix                 every key that starts with country/",
            "  kvctl watch country/ --prefix --snapshot      the current keys, then changes",
            "  kvctl watch --all --from-revision 17          from revision 17, unless it was compacted",
            "  kvctl watch flag --events 1 -o json           wait for one change",
            "  kvctl watch conf/ --prefix --exec ./reload    run a command for each event",
            "  kvctl watch job/ --prefix --exec 'echo \"$RATISKV_EVENT_TYPE $RATISKV_EVENT_KEY\"'",
            "  kvctl watch list                              list the watches of all members, with" + " their lag",
            "  kvctl watch -- list                           the key 'list'"
        },
        subcommands = WatchListCommand.class)
public final class WatchCommand extends SessionCommand {
    /** The values of {@code --only}. */
    enum Only {
        PUTS,
        DELETES
    }

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private KeySelection keys = new KeySelection();

    @Mixin
    private EncodingOptions encoding = new EncodingOptions();

    @Option(
            names = "--from-revision",
            paramLabel = "N",
            description = "First revision to show. Default: only new changes.")
    private long fromRevision;

    @Option(names = "--snapshot", description = "First print the current keys, all at one revision.")
    private boolean snapshot;

    @Option(names = "--prev", description = "Also print the previous value.")
    private boolean previous;

    @Option(names = "--only", paramLabel = "WHAT", description = "Show only 'puts' or only 'deletes'.")
    private @Nullable Only only;

    @Option(
            names = "--coalesce",
            description = "If the watch falls behind, skip intermediate changes and show only the latest state of"
                    + " each key.")
    private boolean coalesce;

    @Option(
            names = "--reset",
            description = "If the next changes have been compacted, print the current keys and continue. --snapshot"
                    + " implies this.")
    private boolean reset;

    @Option(names = "--no-reset", hidden = true)
    private boolean noReset;

    @Option(names = "--events", paramLabel = "N", description = "Exit after N events.")
    private long events;

    @Option(names = "--progress", description = "Also print the watch's current revision while nothing changes.")
    private boolean progress;

    @Option(
            names = "--exec",
            arity = "1..*",
            paramLabel = "CMD",
            description = "Run this command for each event, one at a time, instead of printing it; a single word is"
                    + " passed to 'sh -c'. The command receives the value on standard input. Its environment"
                    + " has RATISKV_EVENT_TYPE (PUT, DELETE, SNAPSHOT, RESET), RATISKV_EVENT_KEY,"
                    + " RATISKV_EVENT_REVISION and, for text of at most 64 KiB, RATISKV_EVENT_VALUE. If a"
                    + " command fails, kvctl prints the revision to continue from, and exits with 1. Must be the last"
                    + " option.")
    private @Nullable List<String> exec;

    @Override
    public Integer call() throws Exception {
        Watch watch = watch();
        EventCommand command = exec == null ? null : new EventCommand(session.console(), encoding.encoding(), exec);
        WatchPrinter printer = new WatchPrinter(
                session.output(Format.SIMPLE), session.console(), encoding.encoding(), previous, progress, command);
        try (KvClient db = session.connect();
                WatchStream stream = db.watch(watch);
                ShutdownSignal shutdown = new ShutdownSignal(stream::close)) {
            return shutdown.endsWith(follow(stream, printer, shutdown));
        }
    }

    /**
     * Prints events and returns the exit code. After a signal, failures are reported here too, because the shutdown
     * hook halts the process before picocli could report them.
     */
    private int follow(WatchStream stream, WatchPrinter printer, ShutdownSignal shutdown) throws Exception {
        try {
            showAll(stream, printer, shutdown);
            printer.end();
            noteHowToContinue(printer);
            return printer.failed() ? ExitCode.NO : ExitCode.OK;
        } catch (RuntimeException failure) {
            if (failure instanceof UsageException) { // The command could not be started.
                noteHowToContinue(printer);
            } else if (failure instanceof CompactedException) {
                session.console().note("changes are missing; with --reset, kvctl continues with the current keys");
            }
            if (!shutdown.isAsked()) {
                throw failure;
            }
            CommandLine line = spec.commandLine();
            return line.getExecutionExceptionHandler().handleExecutionException(failure, line, line.getParseResult());
        }
    }

    private void noteHowToContinue(WatchPrinter printer) {
        if (printer.revision() >= 0) {
            session.console()
                    .note("printed everything up to revision " + printer.revision() + "; continue with --from-revision "
                            + (printer.revision() + 1) + (resets() ? " --reset" : ""));
        } else if (snapshot) {
            session.console().note("the snapshot is incomplete; start again with --snapshot");
        }
    }

    private boolean resets() {
        return (reset || snapshot) && !noReset;
    }

    private void showAll(WatchStream stream, WatchPrinter printer, ShutdownSignal shutdown)
            throws InterruptedException {
        try {
            while (!session.console().out().checkError()) {
                WatchItem item = stream.next();
                if (!printer.show(item, events == 0 ? Long.MAX_VALUE : events, shutdown::isAsked)
                        || shutdown.isAsked()) {
                    return;
                }
            }
        } catch (ClientClosedException closed) {
            if (!shutdown.isAsked()) {
                throw closed;
            }
        }
    }

    private Watch watch() {
        if (fromRevision < 0 || events < 0) {
            throw new UsageException("--from-revision and --events must not be negative");
        }
        if (snapshot && fromRevision > 0) {
            throw new UsageException("--snapshot and --from-revision are mutually exclusive");
        }
        Watch watch = Watch.of(keys.range(encoding, true)).named("kvctl");
        watch = snapshot ? watch.fromSnapshot() : watch.from(fromRevision);
        watch = previous ? watch.withPrevious() : watch;
        watch = coalesce ? watch.coalescing() : watch;
        watch = resets() ? watch.resettingWhenCompacted() : watch.failingWhenCompacted();
        return only == null ? watch : only == Only.PUTS ? watch.onlyPuts() : watch.onlyDeletes();
    }
}
