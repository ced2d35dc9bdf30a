package io.ratiskv.cli.command.kv;

import io.ratiskv.cli.command.common.EncodingOptions;
import io.ratiskv.cli.command.common.KeySelection;
import io.ratiskv.cli.command.common.SessionCommand;
import io.ratiskv.cli.output.Format;
import io.ratiskv.cli.output.Output;
import io.ratiskv.cli.output.Row;
import io.ratiskv.cli.session.ExitCode;
import io.ratiskv.cli.session.UsageException;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Range;
import io.ratiskv.client.RangeResult;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "range",
        description = "Reads a range of keys in order. Large ranges are read in pages, all at the same revision.",
        footer = {
            "  kvctl range country/ --prefix                 every key that starts with country/",
            "  kvctl range country/A country/C               from country/A to country/C (exclusive)",
            "  kvctl range country/ --prefix --count-only    the number of keys",
            "  kvctl range order/ --prefix --desc --limit 10    the last ten keys, and a cursor for the next ten",
            "  kvctl range --all --order mod --desc --limit 5   the five most recently modified keys",
            "  kvctl range --all --min-mod-revision 17       keys modified since revision 17",
            "  kvctl range country/ --prefix -o json | jq '.kvs[].key'"
        })
public final class RangeCommand extends SessionCommand {
    /** The values of {@code --order}. */
    enum Order {
        KEY,
        VERSION,
        CREATE,
        MOD,
        VALUE
    }

    @Mixin
    private KeySelection keys = new KeySelection();

    @Mixin
    private EncodingOptions encoding = new EncodingOptions();

    @Mixin
    private ReadOptions read = new ReadOptions();

    @Option(names = "--limit", paramLabel = "N", description = "Maximum number of keys.")
    private long limit;

    @Option(
            names = "--order",
            paramLabel = "BY",
            description = "Sort by key (default), version, create, mod or value. Any order but key is sorted in the"
                    + " member's memory.")
    private Order order = Order.KEY;

    @Option(names = "--desc", description = "Sort in descending order.")
    private boolean descending;

    @Option(
            names = "--cursor",
            paramLabel = "CURSOR",
            description = "Continue after the page that printed this cursor. Needs the order by key. An ascending"
                    + " page prints a cursor only if this option is given; it may be empty.")
    private @Nullable String cursor;

    @Option(names = "--keys-only", description = "Omit the values.")
    private boolean keysOnly;

    @Option(names = "--count-only", description = "Print only the number of keys.")
    private boolean countOnly;

    @Option(
            names = "--min-mod-revision",
            paramLabel = "N",
            description = "Only keys last modified at revision N or later.")
    private long minMod;

    @Option(
            names = "--max-mod-revision",
            paramLabel = "N",
            description = "Only keys last modified at revision N or earlier.")
    private long maxMod;

    @Option(
            names = "--min-create-revision",
            paramLabel = "N",
            description = "Only keys created at revision N or later.")
    private long minCreate;

    @Option(
            names = "--max-create-revision",
            paramLabel = "N",
            description = "Only keys created at revision N or earlier.")
    private long maxCreate;

    @Override
    public Integer call() {
        Range range = range();
        try (KvClient db = session.connect()) {
            if (countOnly) {
                count(db.range(range.withCountOnly()));
            } else if (order == Order.KEY) {
                show(range, db.pages(range));
            } else {
                show(range, List.of(db.range(range)).iterator());
            }
            return ExitCode.OK;
        }
    }

    private Range range() {
        if (limit < 0 || minMod < 0 || maxMod < 0 || minCreate < 0 || maxCreate < 0) {
            throw new UsageException("limits and revisions must not be negative");
        }
        Range.SortBy by = switch (order) {
            case KEY -> Range.SortBy.KEY;
            case VERSION -> Range.SortBy.VERSION;
            case CREATE -> Range.SortBy.CREATE_REVISION;
            case MOD -> Range.SortBy.MOD_REVISION;
            case VALUE -> Range.SortBy.VALUE;
        };
        Range all = Range.of(keys.range(encoding, false));
        Range range = (limit == 0 ? all : all.limit(limit))
                .order(new Range.Order(by, descending))
                .modifiedBetween(minMod, maxMod)
                .createdBetween(minCreate, maxCreate);
        if (cursor != null) {
            range = range.afterCursor(cursor);
        }
        return read.apply(keysOnly ? range.withKeysOnly() : range);
    }

    private void count(RangeResult result) {
        long count = result.count().orElse(0);
        Row row = new Row().number("count", count).number("revision", result.revision());
        session.output(Format.SIMPLE).one(row, Long.toString(count));
    }

    private void show(Range range, Iterator<RangeResult> pages) {
        Output output = session.output(Format.SIMPLE);
        Optional<RangeResult> last = output.pages(
                "kvs",
                pages,
                page -> page.entries().stream()
                        .map(entry -> KvRows.row(entry, encoding.encoding(), output.format(), !keysOnly)),
                page -> summary(range, page));
        if (output.format() != Format.JSON) {
            last.filter(RangeResult::more).ifPresent(page -> noteMore(range, page));
        }
    }

    private Row summary(Range range, RangeResult last) {
        Row row = new Row().number("revision", last.revision()).flag("more", last.more());
        last.nextKey().ifPresent(next -> row.bytes("nextKey", next, encoding.encoding()));
        cursorAfter(range, last).ifPresent(next -> row.text("cursor", next));
        return row;
    }

    private Optional<String> cursorAfter(Range range, RangeResult last) {
        boolean hasCursor = order == Order.KEY && (descending || cursor != null);
        return hasCursor ? range.cursorAfter(last) : Optional.empty();
    }

    private void noteMore(Range range, RangeResult last) {
        String where = cursorAfter(range, last)
                .map(next -> "; continue with --cursor " + next)
                .or(() -> last.nextKey()
                        .map(next -> "; the next is " + encoding.encoding().encode(next)))
                .map(next -> next + " (use --rev " + last.revision() + " to continue at the same revision)")
                .orElse("");
        session.console().note("there are more keys" + where);
    }
}
