package io.ratiskv.gateway.call;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.function.DoubleSupplier;

/** Reports a limit that all calls share, in the same metric as the limits of a member. */
public final class LimitGauge {
    private LimitGauge() {}

    public static void register(MeterRegistry registry, String limit, DoubleSupplier used, long max) {
        Gauge.builder("ratiskv.limit.used.ratio", () -> used.getAsDouble() / max)
                .tag("limit", "gateway_" + limit)
                .description("Used fraction of a limit that clients share")
                .register(registry);
    }
}
