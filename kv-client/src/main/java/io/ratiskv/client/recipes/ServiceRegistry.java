package io.ratiskv.client.recipes;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.Consistency;
import io.ratiskv.client.InvalidArgumentException;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Range;
import io.ratiskv.client.WatchHandle;
import io.ratiskv.client.internal.support.TransactionThread;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * A registry for service discovery. An instance is listed for as long as its process keeps its lease alive.
 *
 * <p><b>Guarantee.</b> {@link #lookup} is linearizable. A subscriber receives the current instances and then every
 * change, in order. If instances change quickly or the subscriber is slow, it may miss some states, but never the
 * latest.
 *
 * <p><b>If an instance pauses</b> or is cut off until its lease expires, it is removed, and registers again
 * automatically when it recovers. An instance whose application hangs while its client keeps running stays listed, so
 * check the application's health and close the registration when it is unhealthy.
 *
 * <p><b>Keys.</b> {@code NAME/SERVICE/ID}, with the payload as the value. An instance that registers under an id in use
 * replaces the older instance, as is needed after a restart. Ids may contain slashes, so do not name a registry after a
 * service of another registry: the instances of a registry {@code apps/shop} would be listed under the service
 * {@code shop} of the registry {@code apps}.
 *
 * <p><b>Limits.</b> An instance uses a lease and a key. A subscriber uses a watch, and holds all instances of its
 * service in memory.
 */
public final class ServiceRegistry {
    private final KvClient db;
    private final String name;
    private final Duration ttl;

    private ServiceRegistry(KvClient db, String name, Duration ttl) {
        this.db = db;
        this.name = name;
        this.ttl = ttl;
    }

    /**
     * Returns the named registry, without contacting the cluster.
     *
     * @param ttl how long a crashed instance stays listed
     */
    public static ServiceRegistry of(KvClient db, String name, Duration ttl) {
        return new ServiceRegistry(db, WaitQueue.checkedName(name), ttl);
    }

    /** Registers an instance. Close the returned registration to remove it. */
    public Registration register(String service, String id, String payload) {
        return register(service, id, Bytes.of(payload));
    }

    /** See {@link #register(String, String, String)}. */
    public Registration register(String service, String id, Bytes payload) {
        return TransactionThread.outside(
                () -> Registration.open(db, Bytes.of(prefix(service) + WaitQueue.checkedName(id)), ttl, payload));
    }

    /** Returns the current instances of a service, sorted by id. */
    public List<ServiceInstance> lookup(String service) {
        return read(prefix(service));
    }

    private List<ServiceInstance> read(String prefix) {
        Range all = Range.prefix(prefix).consistency(Consistency.LINEARIZABLE);
        return instances(TransactionThread.outside(() -> db.range(all)).entries());
    }

    /**
     * Reports the current instances of a service and every change to {@code observer}. The caller must close the
     * handle.
     */
    public WatchHandle subscribe(String service, Observer<List<ServiceInstance>> observer) {
        return RangeMirror.open(db, KeyRange.prefix(prefix(service)), "service " + service, this::instances, observer);
    }

    /** Returns the services that have an instance, sorted by name. This needs to read the whole registry. */
    public List<String> services() {
        return read(name + "/").stream()
                .map(ServiceInstance::service)
                .distinct()
                .sorted()
                .toList();
    }

    /** Like {@link #subscribe}, but for the instances of all services, with one watch. */
    public WatchHandle subscribeToAll(Observer<List<ServiceInstance>> observer) {
        return RangeMirror.open(db, KeyRange.prefix(name + "/"), "registry " + name, this::instances, observer);
    }

    private List<ServiceInstance> instances(Collection<KeyValue> entries) {
        int skip = Bytes.of(name + "/").length();
        List<ServiceInstance> instances = new ArrayList<>();
        for (KeyValue entry : entries) {
            String[] names = textFrom(entry.key(), skip).split("/", 2);
            if (names.length == 2) {
                instances.add(new ServiceInstance(names[0], names[1], entry.value(), entry.createRevision()));
            }
        }
        return List.copyOf(instances);
    }

    private String prefix(String service) {
        if (service.contains("/")) {
            throw new InvalidArgumentException("service", "must not contain '/', is '" + service + "'");
        }
        return name + "/" + WaitQueue.checkedName(service) + "/";
    }

    private static String textFrom(Bytes key, int skip) {
        byte[] bytes = key.toArray();
        return new String(bytes, skip, bytes.length - skip, StandardCharsets.UTF_8);
    }
}
