package io.ratiskv.cli.command.backup;

import io.ratiskv.cli.archive.Replay;
import io.ratiskv.cli.command.common.ProgressLine;
import io.ratiskv.cli.session.Console;

/** Shows the progress and the warnings of a replay on standard error. */
final class ReplayProgress implements Replay.Listener, AutoCloseable {
    private final Console console;
    private final ProgressLine line;

    ReplayProgress(Console console) {
        this.console = console;
        this.line = new ProgressLine(console);
    }

    @Override
    public void note(String sentence) {
        line.close();
        console.note(sentence);
    }

    @Override
    public void at(String what, long done, long total) {
        line.update(what, total <= 1 ? what : what + ": " + Math.min(done, total) * 100 / total + " %");
    }

    @Override
    public void close() {
        line.close();
    }
}
