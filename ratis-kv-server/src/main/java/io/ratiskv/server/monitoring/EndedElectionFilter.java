package io.ratiskv.server.monitoring;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;
import java.nio.channels.ClosedChannelException;

/**
 * Suppresses the error that Ratis logs for an interrupted election. {@code ElectionFence} interrupts an election
 * whenever a later term arrives, which is normal if two members are candidates at the same time. Other election
 * failures are logged.
 *
 * <p>Configured in {@code logback.xml} and tested by {@code ElectionFenceIT}. Remove it together with
 * {@code ElectionFence}.
 */
public final class EndedElectionFilter extends Filter<ILoggingEvent> {
    private static final String ELECTION_LOGGER = "org.apache.ratis.server.impl.LeaderElection";

    @Override
    public FilterReply decide(ILoggingEvent event) {
        return event.getLoggerName().equals(ELECTION_LOGGER)
                        && event.getThrowableProxy() instanceof ThrowableProxy thrown
                        && isInterrupt(thrown.getThrowable())
                ? FilterReply.DENY
                : FilterReply.NEUTRAL;
    }

    /** An interrupt closes the file to which the election is writing its term. */
    private static boolean isInterrupt(Throwable failure) {
        return failure instanceof InterruptedException || failure instanceof ClosedChannelException;
    }
}
