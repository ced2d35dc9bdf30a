package io.ratiskv.cli.command.kv;

import io.ratiskv.cli.command.common.EncodingOptions;
import io.ratiskv.cli.command.common.KeySelection;
import io.ratiskv.cli.command.common.RangeOption;
import io.ratiskv.cli.command.common.SessionCommand;
import io.ratiskv.cli.output.Format;
import io.ratiskv.cli.output.Output;
import io.ratiskv.cli.output.Row;
import io.ratiskv.cli.session.ExitCode;
import io.ratiskv.client.Delete;
import io.ratiskv.client.DeleteResult;
import io.ratiskv.client.KvClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "del",
        description = "Deletes a key or a range of keys atomically. A range of more than 10,000 keys, or with very"
                + " large keys or values, is deleted in several steps. Exits with 1 if no key was deleted.",
        footer = {
            "  kvctl del greeting                  one key",
            "  kvctl del country/ --prefix         every key that starts with country/",
            "  kvctl del a c --range               from a (inclusive) to c (exclusive)",
            "  kvctl del greeting --prev           also print the deleted value"
        })
public final class DelCommand extends SessionCommand {
    @Mixin
    private KeySelection keys = new KeySelection();

    @Mixin
    private EncodingOptions encoding = new EncodingOptions();

    @Mixin
    private FenceOptions fences = new FenceOptions();

    @Option(names = "--prev", description = "Print the deleted keys and values.")
    private boolean previous;

    @Mixin
    private RangeOption range = new RangeOption();

    @Override
    public Integer call() {
        Delete delete = Delete.of(keys.rangeToChange(encoding, range));
        try (KvClient db = session.connect()) {
            DeleteResult result = new StepwiseDelete(
                            fences.on(db), () -> db.admin().protectedRanges(), session.console())
                    .run(previous ? delete.returningPrevious() : delete);
            show(result);
            return result.deleted() > 0 ? ExitCode.OK : ExitCode.NO;
        }
    }

    private void show(DeleteResult result) {
        Output output = session.output(Format.SIMPLE);
        if (previous) {
            Row about = new Row().number("deleted", result.deleted()).number("revision", result.revision());
            output.all(
                    "previous",
                    result.previous().stream()
                            .map(entry -> KvRows.row(entry, encoding.encoding(), output.format(), true))
                            .toList(),
                    about);
            return;
        }
        Row row = new Row().number("deleted", result.deleted()).number("revision", result.revision());
        output.one(row, "deleted " + result.deleted() + ", revision " + result.revision());
    }
}
