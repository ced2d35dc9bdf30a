package io.ratiskv.jepsen.history;

import io.ratiskv.jepsen.history.EdnText.Keyword;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Writes a history in the format of external checkers: one map per event and line, in real-time order. Registers are
 * independent keys whose version is their number of writes, {@code [key [version value]]}. A compare-and-set contains
 * the expected and the new value. Revisions are stored under additional map keys, which those checkers ignore.
 */
public final class EdnWriter {
    private EdnWriter() {}

    /** Writes the file, replacing any existing one. */
    public static void write(History history, Path file) {
        toFile(file, out -> write(history, out));
    }

    /** Writes the file, replacing any existing one. */
    public static <I, O> void write(List<Call<I, O>> calls, EdnForm<I, O> form, Path file) {
        toFile(file, out -> write(calls, form, out));
    }

    static void write(History history, Writer out) throws IOException {
        events(history.operations(), EdnWriter::register, out);
    }

    static <I, O> void write(List<Call<I, O>> calls, EdnForm<I, O> form, Writer out) throws IOException {
        events(calls, event -> call(event, form), out);
    }

    private interface ToWriter {
        void write(Writer out) throws IOException;
    }

    private static void toFile(Path file, ToWriter contents) {
        try {
            Files.createDirectories(file.toAbsolutePath().getParent());
            try (BufferedWriter out = Files.newBufferedWriter(file)) {
                contents.write(out);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private record Event<R extends Recorded>(int at, R call, boolean invocation) {}

    /** The parts that depend on the kind of history. The keys after the time are only informative. */
    private record Parts(String function, @Nullable Object value, Completion completion, String more) {}

    private static <R extends Recorded> void events(List<R> calls, Function<Event<R>, Parts> form, Writer out)
            throws IOException {
        List<Event<R>> events = new ArrayList<>();
        for (R call : calls) {
            events.add(new Event<>(call.invokedAt(), call, true));
            if (call.endedAt() != Recorded.NEVER) {
                events.add(new Event<>(call.endedAt(), call, false));
            }
        }
        events.sort(Comparator.comparingInt(Event::at));
        int index = 0;
        for (Event<R> event : events) {
            Parts parts = form.apply(event);
            String type =
                    event.invocation() ? "invoke" : parts.completion().name().toLowerCase(Locale.ROOT);
            long time = event.invocation()
                    ? event.call().invokedNanos()
                    : event.call().endedNanos();
            out.write("{:index " + index + ", :process " + event.call().process() + ", :type :" + type + ", :f :"
                    + parts.function() + ", :value " + EdnText.write(parts.value()) + ", :time " + time + parts.more()
                    + "}\n");
            index++;
        }
    }

    private static <I, O> Parts call(Event<Call<I, O>> event, EdnForm<I, O> form) {
        Call<I, O> call = event.call();
        O output = call.output();
        boolean answered = !event.invocation() && call.ok() && output != null;
        Completion completion = call.completion() == Completion.INFO && form.readOnly(call.input())
                ? Completion.FAIL
                : call.completion();
        StringBuilder more = new StringBuilder();
        if (answered && output != null) {
            form.notes(call.input(), output).forEach((key, value) -> more.append(more(key, value)));
        }
        return new Parts(
                form.function(call.input()),
                answered && output != null ? form.answered(call.input(), output) : form.asked(call.input()),
                completion,
                event.invocation() ? "" : more + error(call.note()));
    }

    private static Parts register(Event<Operation> event) {
        Operation o = event.call();
        boolean known = !event.invocation() && o.ok();
        boolean read = o.kind() == Operation.Kind.READ;
        Object value = o.value();
        if (o.kind() == Operation.Kind.CAS) {
            value = Arrays.asList(o.expected(), o.value());
        } else if (read && !known) {
            value = null;
        }
        Long version = known && o.version() != Operation.UNKNOWN ? Long.valueOf(o.version()) : null;
        boolean refused = !event.invocation() && o.refused();
        String more = o.kind() == Operation.Kind.CAS ? more("expected-revision", o.expectedRevision()) : "";
        if (known || refused) {
            more += more("revision", o.revision());
        }
        if (known && read) {
            more += more("mod-revision", o.modRevision());
        }
        if (refused) {
            more += more("found", Arrays.asList(o.modRevision(), o.found()));
        }
        return new Parts(
                o.function(),
                Arrays.asList(o.key(), Arrays.asList(version, value)),
                o.completion(),
                more + (event.invocation() ? "" : error(o.note())));
    }

    private static String more(String key, Object value) {
        return ", " + EdnText.write(new Keyword(key)) + " " + EdnText.write(value);
    }

    private static String error(String note) {
        return note.isEmpty() ? "" : ", :error [" + EdnText.write(note) + "]";
    }
}
