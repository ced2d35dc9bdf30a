package io.ratiskv.server.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class UncaughtFaultsTest {
    private final List<String> halted = new ArrayList<>();
    private final UncaughtFaults uncaught = new UncaughtFaults((sentence, cause) -> halted.add(sentence));

    @Test
    void running_out_of_heap_or_native_threads_halts_the_process() {
        end(new OutOfMemoryError("Java heap space"));
        end(new OutOfMemoryError(
                "unable to create native thread: possibly out of memory or process/resource limits reached"));
        assertThat(halted).hasSize(2).first().asString().contains("Java heap space");
    }

    @Test
    void other_uncaught_errors_including_exhausted_direct_memory_do_not_halt_the_process() {
        end(new StackOverflowError());
        end(new IllegalStateException("on purpose"));
        // As Java words it, and as Netty does.
        end(new OutOfMemoryError("Cannot reserve 4194304 bytes of direct buffer memory (allocated: 1, limit: 2)"));
        end(new OutOfMemoryError("failed to allocate 4194304 byte(s) of direct memory (used: 1, max: 2)"));
        assertThat(halted).isEmpty();
    }

    private void end(Throwable fault) {
        uncaught.uncaughtException(Thread.currentThread(), fault);
    }
}
