package io.ratiskv.server.metrics;

import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import java.util.List;

/**
 * Holds all metrics of a member, by subsystem. It is created before all other parts, so that they can count from the
 * first request. Gauges are connected to their sources as these become available.
 *
 * <p>Thread-safe.
 */
public final class ServerMetrics implements AutoCloseable {
    private final Meters meters = new Meters();
    private final JvmGcMetrics garbageCollections = new JvmGcMetrics();

    public final MemberMetrics member;
    public final TransportMetrics transport = new TransportMetrics(meters);
    public final ProposeMetrics propose = new ProposeMetrics(meters);
    public final RaftMetrics raft = new RaftMetrics(meters);
    public final StateMetrics state = new StateMetrics(meters);
    public final ReadMetrics read = new ReadMetrics(meters);
    public final WatchMetrics watch = new WatchMetrics(meters);
    public final QueueMetrics queue = new QueueMetrics(meters);
    public final QuotaMetrics quota = new QuotaMetrics(meters);
    public final TransactionMetrics transaction = new TransactionMetrics(meters);
    public final StorageMetrics storage = new StorageMetrics(meters);
    public final CompareMetrics compare = new CompareMetrics(meters);
    public final BackupMetrics backup = new BackupMetrics(meters);
    public final CertificateMetrics certificate = new CertificateMetrics(meters);
    public final AuditMetrics audit = new AuditMetrics(meters);
    public final JwtMetrics jwt = new JwtMetrics(meters);
    public final RatisMetrics ratis = new RatisMetrics();

    /** @param version the version of this build */
    public ServerMetrics(String cluster, String memberId, String version) {
        member = new MemberMetrics(meters, cluster, memberId, version);
        meters.all(ratis, RatisMetrics.described());
        List<MeterBinder> process = List.of(
                new JvmMemoryMetrics(),
                garbageCollections,
                new JvmThreadMetrics(),
                new ProcessorMetrics(),
                new FileDescriptorMetrics(),
                new UptimeMetrics());
        process.forEach(meters::bind);
    }

    /** Returns the metrics of the member and of Ratis. Micrometer provides and documents the process metrics. */
    public List<Metric> declared() {
        return meters.declared();
    }

    /** Returns all metrics in the Prometheus text format 0.0.4. Samples every gauge, and so may block. */
    public String scrape() {
        return meters.scrape();
    }

    @Override
    public void close() {
        garbageCollections.close();
        meters.close();
    }
}
