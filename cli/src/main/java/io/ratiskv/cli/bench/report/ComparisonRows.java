package io.ratiskv.cli.bench.report;

import io.ratiskv.cli.bench.load.Comparison;
import io.ratiskv.cli.bench.load.Result;
import io.ratiskv.cli.bench.load.Totals;
import io.ratiskv.cli.output.Row;
import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;
import java.util.stream.Stream;

/** Formats the comparison of two clusters as a row. */
public final class ComparisonRows {
    private ComparisonRows() {}

    /** The columns of the table. */
    public static Row table(Comparison both) {
        return new Row()
                .text("workload", both.first().get(0).workload().typed())
                .text("ops/s", ResultRows.number(Comparison.perSecond(both.first())))
                .text("versus", ResultRows.number(Comparison.perSecond(both.second())))
                .text("ratio", ResultRows.shown(both.ratio(), ComparisonRows::thousandths))
                .text("std error", ResultRows.shown(both.standardError(), ComparisonRows::thousandths))
                .number("errors", failed(both))
                .text("srv us/op", ResultRows.shown(serverCpuMicros(both.first()), ResultRows::number))
                .text("versus us/op", ResultRows.shown(serverCpuMicros(both.second()), ResultRows::number));
    }

    /** Returns the fields for JSON output. */
    public static Row json(Comparison both) {
        Row row = new Row()
                .text("workload", both.first().get(0).workload().typed())
                .number("rounds", both.first().size())
                .decimal("opsPerSecond", Comparison.perSecond(both.first()), "")
                .decimal("versusOpsPerSecond", Comparison.perSecond(both.second()), "")
                .number("failed", failed(both));
        both.ratio().ifPresent(ratio -> row.decimal("ratio", ratio, ""));
        both.standardError().ifPresent(error -> row.decimal("standardError", error, ""));
        serverCpuMicros(both.first()).ifPresent(micros -> row.decimal("serverCpuMicrosPerOp", micros, ""));
        serverCpuMicros(both.second()).ifPresent(micros -> row.decimal("versusServerCpuMicrosPerOp", micros, ""));
        return row;
    }

    /** Returns notes about either cluster that do not fit into the row. */
    public static List<String> notes(Comparison both) {
        return Stream.concat(
                        ResultRows.notes(Totals.of(both.first())).stream(),
                        ResultRows.notes(Totals.of(both.second())).stream().map(note -> "versus, " + note))
                .toList();
    }

    private static long failed(Comparison both) {
        return Totals.of(both.first()).counts().failed()
                + Totals.of(both.second()).counts().failed();
    }

    private static OptionalDouble serverCpuMicros(List<Result> turns) {
        return PerOperation.of(Totals.of(turns)).serverCpuMicros();
    }

    private static String thousandths(double value) {
        return String.format(Locale.ROOT, "%.3f", value);
    }
}
