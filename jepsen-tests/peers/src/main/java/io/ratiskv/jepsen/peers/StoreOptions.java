package io.ratiskv.jepsen.peers;

import io.ratiskv.jepsen.cluster.ShippedPrograms;
import io.ratiskv.jepsen.peers.store.GatewayStore;
import io.ratiskv.jepsen.peers.store.RatisKvStore;
import io.ratiskv.jepsen.peers.store.Store;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Help.Visibility;
import picocli.CommandLine.Option;

/** The options that select the stores of a benchmark which compares ratis-kv with etcd. */
final class StoreOptions {
    static final String ETCD = "etcd";
    private static final String HEAP = "1g";

    @Option(
            names = "--stores",
            split = ",",
            defaultValue = "ours,etcd",
            paramLabel = "NAME",
            description = "Stores to measure: ours, gateway, previous or etcd.")
    private List<String> names;

    @Option(
            names = "--previous",
            split = ",",
            paramLabel = "DIR",
            showDefaultValue = Visibility.NEVER,
            description = "Absolute paths of unpacked release archives. The store previous has a cluster of each.")
    private List<Path> previous = new ArrayList<>();

    @Option(
            names = "--etcd",
            paramLabel = "FILE",
            showDefaultValue = Visibility.NEVER,
            description = "The etcd server binary. Default: etcd on the PATH")
    private @Nullable Path etcd;

    /** Returns the selected stores by their names in the report. */
    Map<String, Store> stores() {
        Map<String, Store> stores = new LinkedHashMap<>();
        for (String name : names) {
            switch (name) {
                case "ours" -> stores.put(name, RatisKvStore.product(HEAP));
                case "gateway" -> stores.put(name, new GatewayStore(name, ShippedPrograms.THIS_BUILD, HEAP));
                case ETCD -> stores.put(name, PeersCommand.etcdStore(etcd));
                case "previous" -> {
                    if (previous.isEmpty()) {
                        throw new IllegalArgumentException("the store previous needs --previous=DIR");
                    }
                    for (int i = 0; i < previous.size(); i++) {
                        stores.put(
                                i == 0 ? name : name + "-" + (i + 1),
                                RatisKvStore.previous(ShippedPrograms.ofRelease(previous.get(i)), HEAP));
                    }
                }
                default ->
                    throw new IllegalArgumentException(
                            "--stores accepts ours, gateway, previous and etcd, but not '" + name + "'");
            }
        }
        return stores;
    }
}
