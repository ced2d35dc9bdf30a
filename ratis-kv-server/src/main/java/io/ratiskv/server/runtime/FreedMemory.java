package io.ratiskv.server.runtime;

import io.ratiskv.protocol.platform.Threads;
import java.lang.management.ManagementFactory;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import javax.management.JMException;
import javax.management.ObjectName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Returns the native memory that has been freed to the operating system. glibc keeps every free page that lies below a
 * used one, so a member whose values vary in size would otherwise grow for hours.
 *
 * <p>{@code -XX:TrimNativeHeapInterval} does the same, but early updates of Java 17 do not start with it. A fixed
 * {@code MALLOC_MMAP_THRESHOLD_} would make every large value cost page faults.
 */
public final class FreedMemory {
    private static final Logger LOG = LoggerFactory.getLogger(FreedMemory.class);
    private static final long INTERVAL_MILLIS = 30_000;

    private FreedMemory() {}

    /**
     * Does so until the process ends. A garbage collection and native allocations wait for a trim, whose time grows
     * with the memory that has been freed since the last one, so the interval is short.
     */
    public static void returnPeriodically() {
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(Threads.named("trim"));
        PeriodicTask.every(timer, INTERVAL_MILLIS, "return freed memory", () -> {
            try {
                trim();
            } catch (JMException e) {
                LOG.info("This JVM cannot return freed native memory to the operating system: {}", e.toString());
                timer.shutdown();
            }
        });
    }

    private static void trim() throws JMException {
        ManagementFactory.getPlatformMBeanServer()
                .invoke(
                        new ObjectName("com.sun.management:type=DiagnosticCommand"),
                        "systemTrimNativeHeap",
                        null,
                        null);
    }
}
