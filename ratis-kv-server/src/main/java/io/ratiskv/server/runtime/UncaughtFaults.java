package io.ratiskv.server.runtime;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles exceptions that terminate a thread. The exception is logged and the process continues: pools replace their
 * threads, and critical threads are supervised individually ({@code DivisionWatchdog}, {@code NetLoops}). The process
 * terminates only if memory for objects or threads has run out, because its state is then unknown.
 */
public final class UncaughtFaults implements Thread.UncaughtExceptionHandler {
    private static final Logger LOG = LoggerFactory.getLogger(UncaughtFaults.class);

    private final FatalFaultHandler faults;

    public UncaughtFaults(FatalFaultHandler faults) {
        this.faults = faults;
    }

    @Override
    public void uncaughtException(Thread thread, Throwable fault) {
        if (fault instanceof OutOfMemoryError && !isOfDirectMemory(fault)) {
            faults.halt(
                    "There is no memory left (" + fault.getMessage()
                            + "). Give this member's JVM more memory, then restart it.",
                    fault);
        } else {
            LOG.error("The thread {} has ended with an uncaught exception", thread.getName(), fault);
        }
    }

    /**
     * The JDK and Netty both mention direct memory in the message, but share no exception class. That memory is
     * released as soon as connections have sent their data.
     */
    private static boolean isOfDirectMemory(Throwable fault) {
        return String.valueOf(fault.getMessage()).contains("direct");
    }
}
