package io.ratiskv.jepsen.cluster;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.testing.Jvms;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MemberHeapTest {
    private static final int KEPT_BYTES = 40 << 20;

    /** Prints what {@code jcmd GC.heap_info} would, with one array in the old generation and one in the young. */
    static final class Holder {
        private static final List<byte[]> KEPT = new ArrayList<>();

        static void main() throws JMException {
            MBeanServer beans = ManagementFactory.getPlatformMBeanServer();
            ObjectName commands = new ObjectName("com.sun.management:type=DiagnosticCommand");
            KEPT.add(new byte[KEPT_BYTES]);
            beans.invoke(commands, "gcRun", null, null);
            KEPT.add(new byte[KEPT_BYTES]);
            System.out.println(beans.invoke(commands, "gcHeapInfo", null, null));
        }
    }

    /** The output is that of a real JVM, because it changes between versions of Java. */
    @ParameterizedTest
    @ValueSource(strings = {"Parallel", "Serial", "G1"})
    @Tag("extended")
    void the_used_heap_is_the_sum_of_all_generations(String collector) throws IOException {
        Process jvm = new ProcessBuilder(
                        Jvms.tool("java"),
                        "-XX:+Use" + collector + "GC",
                        "-Xms256m",
                        "-Xmx256m",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Holder.class.getName())
                .redirectErrorStream(true)
                .start();
        assertThat(jvm.onExit()).succeedsWithin(TIMEOUT).returns(0, Process::exitValue);
        String heapInfo = new String(jvm.getInputStream().readAllBytes(), UTF_8);

        assertThat(MemberHeap.used(heapInfo)).as(heapInfo).isBetween(2L * KEPT_BYTES, 3L * KEPT_BYTES);
    }

    @Test
    void unrecognized_heap_output_is_included_in_the_exception() {
        assertThatThrownBy(() -> MemberHeap.used("ZHeap")).hasMessageContaining("ZHeap");
    }
}
