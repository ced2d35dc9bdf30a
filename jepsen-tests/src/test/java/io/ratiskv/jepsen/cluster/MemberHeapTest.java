package io.ratiskv.jepsen.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class MemberHeapTest {
    @Test
    void used_heap_is_parsed_from_the_output_of_the_parallel_serial_and_g1_collectors() {
        assertThat(MemberHeap.used("""
                         PSYoungGen      total 18944K, used 14446K [0x0, 0x0, 0x0)
                          eden space 16384K, 88% used [0x0,0x0,0x0)
                         ParOldGen       total 44032K, used 4K [0x0, 0x0, 0x0)
                         Metaspace       used 8903K, committed 9088K, reserved 1114112K
                        """)).isEqualTo(14_450 * 1024);
        assertThat(MemberHeap.used("""
                         def new generation   total 19648K, used 2446K [0x0, 0x0, 0x0)
                         tenured generation   total 43712K, used 10K [0x0, 0x0, 0x0)
                         Metaspace       used 8903K, committed 9088K, reserved 1114112K
                        """)).isEqualTo(2_456 * 1024);
        assertThat(MemberHeap.used(" garbage-first heap   total 65536K, used 5120K [0x0, 0x0)\n"))
                .isEqualTo(5_120 * 1024);
    }

    @Test
    void unrecognized_heap_output_is_included_in_the_exception() {
        assertThatThrownBy(() -> MemberHeap.used("ZHeap")).hasMessageContaining("ZHeap");
    }
}
