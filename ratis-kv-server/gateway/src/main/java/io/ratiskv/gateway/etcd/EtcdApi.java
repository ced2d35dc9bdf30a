package io.ratiskv.gateway.etcd;

import io.ratiskv.gateway.cluster.ClientUrls;
import io.ratiskv.gateway.cluster.ClusterView;
import io.ratiskv.gateway.rpc.Methods;
import io.ratiskv.gateway.users.Users;
import io.ratiskv.gateway.wire.WatchWire.WatchRequest;
import java.time.Duration;

/** Assembles the services of the etcd protocol. */
public final class EtcdApi {
    private EtcdApi() {}

    /** @param watchProgress the idle time after which a watch that asked for it gets a progress notification */
    public static Methods methods(
            ClusterView cluster, ClientUrls urls, WatchClients watches, Duration watchProgress, Users users) {
        Methods methods = new Methods();
        RangeReader ranges = new RangeReader(cluster);
        WaitQueues queues = new WaitQueues(watches);
        new KvService(cluster, ranges).addTo(methods);
        new LeaseService(cluster).addTo(methods);
        new LockService(cluster, queues).addTo(methods);
        new ElectionService(cluster, queues).addTo(methods);
        new ClusterService(cluster, urls).addTo(methods);
        new MaintenanceService(cluster, ranges).addTo(methods);
        new AuthService(cluster, users).addTo(methods);
        methods.unauthenticatedStreaming(
                "etcdserverpb.Watch/Watch",
                "watch",
                WatchRequest.getDefaultInstance(),
                (call, out) -> new WatchAuthentication(
                        call,
                        out,
                        cluster,
                        () -> new WatchSession(call, out, cluster, watches, ranges, watchProgress)));
        return methods;
    }
}
