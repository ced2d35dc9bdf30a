package io.ratiskv.cli.command.bench;

import io.ratiskv.cli.bench.load.Progress;
import io.ratiskv.cli.command.common.ProgressLine;
import io.ratiskv.cli.session.Console;
import java.util.Locale;

/** Reports the progress of a benchmark. Not thread-safe. */
final class BenchProgress implements Progress {
    private final ProgressLine display;
    private String name = "";

    BenchProgress(Console console) {
        this.display = new ProgressLine(console);
    }

    /** Names the workload that the following reports are about. */
    void begin(String newName) {
        name = newName;
    }

    @Override
    public void at(Moment moment) {
        String phase = describe(moment.phase());
        display.step(name + ": " + phase, line(phase, moment));
    }

    void end() {
        display.close();
    }

    private String line(String phase, Moment moment) {
        String line = String.format(
                Locale.ROOT,
                "%s: %s, %.1f s, %,.0f/s, %,d done",
                name,
                phase,
                moment.seconds(),
                moment.perSecond(),
                moment.operations());
        return moment.errors() == 0 ? line : line + String.format(Locale.ROOT, ", %,d errors", moment.errors());
    }

    private static String describe(Progress.Phase phase) {
        return switch (phase) {
            case LOADING -> "loading";
            case WARMING_UP -> "warming up";
            case MEASURING -> "measuring";
            case DRAINING -> "waiting for operations in flight";
        };
    }
}
