package io.ratiskv.cli.bench.load;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The operation that a workload repeats. Thread-safe. */
interface Operation {
    /** Starts one operation, which reports its start time to the lane and owns the lane until it completes. */
    CompletableFuture<?> issue(Lane lane);

    /** Called when the operation has succeeded. */
    default void succeeded(Lane lane, @Nullable Object response, Meter meter) {}

    /** Called when the operation has failed. */
    default void failed(Lane lane) {}
}
