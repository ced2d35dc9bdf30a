package io.ratiskv.cli.command.lease;

import io.ratiskv.cli.command.common.CommandGroup;
import io.ratiskv.cli.command.common.ConnectedCommand;
import io.ratiskv.cli.command.common.EncodingOptions;
import io.ratiskv.cli.command.common.KeySelection;
import io.ratiskv.cli.command.common.RangeOption;
import io.ratiskv.cli.command.common.SessionCommand;
import io.ratiskv.cli.output.Format;
import io.ratiskv.cli.output.Row;
import io.ratiskv.cli.session.ExitCode;
import io.ratiskv.client.Admin;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.ProtectedRange;
import java.util.List;
import java.util.function.BiPredicate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        name = "protect",
        description = "Manages protected ranges. A write to a protected range must carry a fencing token that"
                + " is not older than the newest one the range has seen.",
        footer = {
            "  kvctl protect add jobs/ --prefix    require a token for writes under jobs/",
            "  kvctl lock locks/jobs -- sh -c 'kvctl put jobs/1 done --fence $RATISKV_FENCE'",
            "  kvctl protect list                  with the newest token of each range",
            "  kvctl protect remove jobs/ --prefix"
        },
        subcommands = {ProtectCommand.Add.class, ProtectCommand.Remove.class, ProtectCommand.ListAll.class})
public final class ProtectCommand extends CommandGroup {
    /** Base class of the commands that add or remove a protection. */
    private abstract static class Change extends SessionCommand {
        @Mixin
        private KeySelection keys = new KeySelection();

        @Mixin
        private RangeOption range = new RangeOption();

        @Mixin
        private EncodingOptions encoding = new EncodingOptions();

        /** Makes the change, prints the result, and returns whether anything changed. */
        final boolean make(BiPredicate<Admin, KeyRange> change, String changedText, String sameText) {
            KeyRange selected = keys.rangeToChange(encoding, range);
            try (KvClient db = session.connect()) {
                boolean changed = change.test(db.admin(), selected);
                session.output(Format.SIMPLE).one(new Row().flag("changed", changed), changed ? changedText : sameText);
                return changed;
            }
        }
    }

    @Command(
            name = "add",
            description = "Protects a range of keys.",
            footer = {"  kvctl protect add jobs/ --prefix", "  kvctl protect add config"})
    static final class Add extends Change {
        @Override
        public Integer call() {
            make(Admin::protect, "protected", "was already protected");
            return ExitCode.OK;
        }
    }

    @Command(
            name = "remove",
            description = "Removes the protection of a range and forgets the tokens it has seen. Exits with 1 if"
                    + " the range was not protected.",
            footer = {"  kvctl protect remove jobs/ --prefix"})
    static final class Remove extends Change {
        @Override
        public Integer call() {
            return make(Admin::unprotect, "no longer protected", "was not protected") ? ExitCode.OK : ExitCode.NO;
        }
    }

    @Command(
            name = "list",
            description =
                    "Lists the protected ranges with the newest fencing token of each, or 0 if there is none yet.",
            footer = {"  kvctl protect list", "  kvctl protect list -o json"})
    static final class ListAll extends ConnectedCommand {
        @Mixin
        private EncodingOptions encoding = new EncodingOptions();

        @Override
        protected int run(KvClient db) {
            List<ProtectedRange> ranges = db.admin().protectedRanges();
            list(session, "ranges", ranges.stream().map(this::row).toList(), "there are no protected ranges");
            return ExitCode.OK;
        }

        private Row row(ProtectedRange range) {
            return new Row()
                    .bytes("start", range.keys().start(), encoding.encoding())
                    .bytes("end", range.keys().end(), encoding.encoding())
                    .number("newestToken", range.newestToken());
        }
    }
}
