package io.ratiskv.server.monitoring;

import io.ratiskv.protocol.Quota;
import io.ratiskv.server.access.ActiveQuota;
import io.ratiskv.server.metrics.QuotaMetrics.Sample;
import io.ratiskv.server.metrics.ServerMetrics;
import io.ratiskv.server.quota.QuotaFacts;
import io.ratiskv.server.quota.RateLimiter;
import io.ratiskv.server.quota.StorageAdmission;
import java.util.Locale;
import java.util.OptionalDouble;

/** Turns the usage and refusals of quotas into samples. */
public final class QuotaGauges {
    private QuotaGauges() {}

    public static void connect(ServerMetrics metrics, QuotaFacts facts, StorageAdmission storage, RateLimiter rates) {
        metrics.quota.from(() -> facts.quotas().all().stream()
                .map(quota -> quota.resource() == Quota.Resource.RATE
                        ? sample(quota, OptionalDouble.empty(), rates.refused(quota))
                        : sample(
                                quota,
                                OptionalDouble.of((double) facts.used(quota) / quota.limit()),
                                storage.refused(quota)))
                .toList());
    }

    private static Sample sample(ActiveQuota quota, OptionalDouble usedRatio, long refused) {
        return new Sample(quota.holder(), quota.resource().name().toLowerCase(Locale.ROOT), usedRatio, refused);
    }
}
