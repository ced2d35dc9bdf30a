package io.ratiskv.cli.output;

import io.ratiskv.cli.text.JsonValue;
import java.io.PrintStream;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Writes the result of a command to standard output in the selected format. Not thread-safe. */
public final class Output {
    private final Format format;
    private final PrintStream out;

    public Output(Format format, PrintStream out) {
        this.format = format;
        this.out = out;
    }

    public Format format() {
        return format;
    }

    /** Prints a single row, or {@code simple} in the simple format. */
    public void one(Row row, String simple) {
        switch (format) {
            case TABLE -> {
                RowSink table = new TableSink(out);
                table.row(row);
                table.end(new Row());
            }
            case JSON -> out.println(row.toJson().compact());
            case SIMPLE -> out.println(simple);
        }
    }

    /**
     * Starts a result with any number of rows.
     *
     * @param jsonName the field of the JSON document that holds the rows
     */
    public RowSink rows(String jsonName) {
        return switch (format) {
            case TABLE -> new TableSink(out);
            case JSON -> new JsonSink(out, jsonName);
            case SIMPLE -> new SimpleSink(out);
        };
    }

    /**
     * Starts a stream of rows, each of which is flushed immediately. In JSON each row is a separate document on its own
     * line, because the stream may never end.
     */
    public RowSink live() {
        RowSink rows = switch (format) {
            case TABLE -> new TableSink(out, 1);
            case JSON -> new LinesSink(out);
            case SIMPLE -> new SimpleSink(out);
        };
        return new RowSink() {
            @Override
            public void row(Row row) {
                rows.row(row);
                out.flush();
            }

            @Override
            public void end(Row about) {
                rows.end(about);
            }
        };
    }

    /**
     * Prints a list page by page, so that only one page is in memory. Fetches no further page once the output is
     * closed, for example by {@code head}.
     *
     * @param about creates the summary fields from the last page
     * @return the last page that was printed
     */
    public <P> Optional<P> pages(
            String jsonName, Iterator<P> pages, Function<P, Stream<Row>> rows, Function<P, Row> about) {
        RowSink sink = rows(jsonName);
        Optional<P> last = Optional.empty();
        while (!out.checkError() && pages.hasNext()) {
            P page = pages.next();
            rows.apply(page).forEachOrdered(sink::row);
            last = Optional.of(page);
        }
        sink.end(last.map(about).orElseGet(Row::new));
        return last;
    }

    /** Prints a complete list of rows. */
    public void all(String jsonName, List<Row> rows, Row about) {
        RowSink sink = rows(jsonName);
        rows.forEach(sink::row);
        sink.end(about);
    }

    /** Prints tab-separated values. */
    private record SimpleSink(PrintStream out) implements RowSink {
        @Override
        public void row(Row row) {
            String tab = "";
            for (Row.Field field : row.fields()) {
                out.print(tab);
                out.print(field.shown());
                tab = "\t";
            }
            out.println();
        }

        @Override
        public void end(Row about) {
            out.flush();
        }
    }

    /** Prints one JSON document per row. */
    private record LinesSink(PrintStream out) implements RowSink {
        @Override
        public void row(Row row) {
            out.println(row.toJson().compact());
        }

        @Override
        public void end(Row about) {
            out.flush();
        }
    }

    /** Prints one JSON document: an array of the rows, followed by the summary fields. */
    private static final class JsonSink implements RowSink {
        private final PrintStream out;
        private String separator = "\n";

        JsonSink(PrintStream out, String name) {
            this.out = out;
            out.print("{" + JsonValue.quoted(name) + ":[");
        }

        @Override
        public void row(Row row) {
            out.print(separator);
            out.print(row.toJson().compact());
            separator = ",\n";
        }

        @Override
        public void end(Row about) {
            out.print("]");
            about.toJson()
                    .fields()
                    .forEach((name, value) -> out.print("," + JsonValue.quoted(name) + ":" + value.compact()));
            out.println("}");
            out.flush();
        }
    }
}
