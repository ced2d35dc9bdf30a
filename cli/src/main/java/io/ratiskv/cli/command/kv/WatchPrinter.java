package io.ratiskv.cli.command.kv;

import io.ratiskv.cli.output.Format;
import io.ratiskv.cli.output.Output;
import io.ratiskv.cli.output.Row;
import io.ratiskv.cli.output.RowSink;
import io.ratiskv.cli.session.Console;
import io.ratiskv.cli.text.Encoding;
import io.ratiskv.client.Bytes;
import io.ratiskv.client.Event;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.WatchItem;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Prints the events of a watch, or runs a program for each of them. Not thread-safe. */
final class WatchPrinter {
    private final Format format;
    private final RowSink rows;
    private final Console console;
    private final Encoding encoding;
    private final boolean withPrevious;
    private final boolean withProgress;
    private final @Nullable EventCommand command;
    private long events;
    private long stateRevision;
    private long revision = -1;

    WatchPrinter(
            Output output,
            Console console,
            Encoding encoding,
            boolean withPrevious,
            boolean withProgress,
            @Nullable EventCommand command) {
        this.format = output.format();
        this.rows = output.live();
        this.console = console;
        this.encoding = encoding;
        this.withPrevious = withPrevious;
        this.withProgress = withProgress;
        this.command = command;
    }

    /**
     * Handles one item. Returns false when the event limit is reached, the program has failed, or a shutdown was
     * requested, which is checked before each run of the program.
     */
    boolean show(WatchItem item, long eventsMax, BooleanSupplier stopRequested) throws InterruptedException {
        switch (item) {
            case WatchItem.Changes changes -> {
                for (Event event : changes.events()) {
                    if (events >= eventsMax || stops(stopRequested)) {
                        return false;
                    }
                    event(event.type().name(), event.keyValue(), event.previous(), event.expired());
                    if (failed()) {
                        return false;
                    }
                    events++;
                }
                revision = changes.revision();
            }
            case WatchItem.Snapshot part -> {
                if (!state("SNAPSHOT", part.revision(), part.entries(), stopRequested)) {
                    return false;
                }
                if (part.last()) {
                    mark(
                            new Row().number("revision", part.revision()).text("type", "SNAPSHOT_END"),
                            format == Format.JSON);
                    stateRevision = 0;
                    revision = part.revision();
                }
            }
            case WatchItem.Reset part -> {
                return reset(part, stopRequested) && events < eventsMax;
            }
            default -> {
                mark(new Row().number("revision", item.revision()).text("type", "PROGRESS"), withProgress);
                revision = item.revision();
            }
        }
        return events < eventsMax;
    }

    /** Only running programs stops within an item. Printing is fast, so an item is always printed completely. */
    private boolean stops(BooleanSupplier stopRequested) {
        return command != null && stopRequested.getAsBoolean();
    }

    private boolean reset(WatchItem.Reset part, BooleanSupplier stopRequested) throws InterruptedException {
        if (stateRevision == 0) {
            console.note("the next revisions were compacted (up to revision " + part.compactRevision()
                    + "); showing the state at revision " + part.revision());
        }
        if (!state("RESET", part.revision(), part.entries(), stopRequested)) {
            return false;
        }
        for (Bytes key : part.removed()) {
            if (stops(stopRequested)) {
                return false;
            }
            event("DELETE", new KeyValue(key, Bytes.EMPTY, 0, part.revision(), 0, 0), Optional.empty(), false);
            if (failed()) {
                return false;
            }
        }
        if (part.last()) {
            Row end = new Row()
                    .number("revision", part.revision())
                    .text("type", "RESET_END")
                    .number("compactRevision", part.compactRevision())
                    .flag("removedKnown", part.removedKnown());
            mark(end, format == Format.JSON);
            stateRevision = 0;
            revision = part.revision();
        }
        return true;
    }

    private boolean state(String type, long revision, List<KeyValue> entries, BooleanSupplier stopRequested)
            throws InterruptedException {
        if (stateRevision != 0 && stateRevision != revision) {
            console.note("restarting the snapshot at revision " + revision);
        }
        stateRevision = revision;
        for (KeyValue entry : entries) {
            if (stops(stopRequested)) {
                return false;
            }
            event(type, entry, Optional.empty(), false);
            if (failed()) {
                return false;
            }
        }
        return true;
    }

    private void mark(Row row, boolean wanted) {
        if (wanted && command == null) {
            rows.row(format == Format.JSON ? row : cells(row.text("key", "").text("value", "")));
        }
    }

    private void event(String type, KeyValue entry, Optional<KeyValue> before, boolean expired)
            throws InterruptedException {
        if (command != null) {
            command.run(type, entry);
            return;
        }
        Row row = new Row()
                .number("revision", entry.modRevision())
                .text("type", type)
                .bytes("key", entry.key(), encoding);
        boolean deleted = type.equals("DELETE");
        if (format != Format.JSON) {
            row.bytes("value", entry.value(), encoding);
            if (withPrevious) {
                row.bytes("previous", before.map(KeyValue::value).orElse(Bytes.EMPTY), encoding);
            }
        } else {
            if (!deleted) {
                row.bytes("value", entry.value(), encoding)
                        .number("createRevision", entry.createRevision())
                        .number("version", entry.version());
                entry.expiresAt().ifPresent(time -> row.text("expiresAt", time.toString()));
            } else if (expired) {
                row.flag("expired", true);
            }
            before.ifPresent(old ->
                    row.json("previous", KvRows.row(old, encoding, format, true).toJson()));
        }
        rows.row(row);
    }

    private Row cells(Row row) {
        return withPrevious ? row.text("previous", "") : row;
    }

    /** Returns the revision up to which all events have been handled; -1 if there is none yet. */
    long revision() {
        return revision;
    }

    void end() {
        rows.end(new Row());
    }

    /** Returns whether the program has failed. */
    boolean failed() {
        return command != null && command.hasFailed();
    }
}
