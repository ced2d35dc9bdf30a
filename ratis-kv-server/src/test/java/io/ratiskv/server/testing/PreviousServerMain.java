package io.ratiskv.server.testing;

import io.ratiskv.server.KvServerMain;
import io.ratiskv.server.ServerParts;
import io.ratiskv.server.command.LogFormat;
import io.ratiskv.server.command.LogFormats;

/**
 * A member of an earlier version: it does not read the newest log format, or none after {@code -Dlog-format.newest}. Is
 * in the test jar alone.
 */
public final class PreviousServerMain {
    private static final LogFormats PREVIOUS = new LogFormats(
            LogFormat.OLDEST, Integer.getInteger("log-format.newest", LogFormat.VERSION - 1), LogFormat::neededBy);

    private PreviousServerMain() {}

    public static void main(String[] args) throws InterruptedException {
        KvServerMain.run(args, new ServerParts() {
            @Override
            public LogFormats formats() {
                return PREVIOUS;
            }
        });
    }
}
