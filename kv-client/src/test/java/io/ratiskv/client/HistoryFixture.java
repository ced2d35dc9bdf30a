package io.ratiskv.client;

import static io.ratiskv.client.TestClients.stepped;
import static io.ratiskv.client.TestClients.untimed;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.fake.FakeMember;
import io.ratiskv.client.fake.FakeStore;
import io.ratiskv.client.fake.SteppedTime;
import io.ratiskv.protocol.Topology;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;

/** Fake members that announce a topology, and their clients. */
abstract class HistoryFixture {
    private final List<FakeMember> members = new ArrayList<>();
    private final List<KvClient> clients = new ArrayList<>();

    @AfterEach
    void close() {
        clients.forEach(client -> client.close(Duration.ZERO));
        members.forEach(FakeMember::close);
    }

    /** The topology of a member that knows a leader. */
    static Topology.Builder history(String id, String... memberAddresses) {
        Topology.Builder topology = Topology.newBuilder().setHistoryId(id).setHasLeader(true);
        for (String address : memberAddresses) {
            topology.addMembersBuilder().setClientAddress(address);
        }
        return topology;
    }

    FakeMember member(FakeStore store, Topology.Builder topology) {
        return kept(FakeMember.start(store)).announce(topology);
    }

    /** Stops the member, and starts one with another store at its address. */
    FakeMember replace(FakeMember old, FakeStore store, Topology.Builder topology) {
        old.close();
        FakeMember next = await().ignoreExceptions()
                .until(
                        () -> FakeMember.start(store, InetAddress.getLoopbackAddress(), old.port(), topology),
                        any -> true);
        return kept(next);
    }

    private FakeMember kept(FakeMember member) {
        members.add(member);
        return member;
    }

    KvClient client(FakeMember... endpoints) {
        return client(untimed(endpoints));
    }

    /** The choice of a history has fixed time limits, which a pause must not end. */
    KvClient client(KvClientBuilder builder) {
        return client(builder, SteppedTime.running());
    }

    KvClient client(KvClientBuilder builder, SteppedTime time) {
        KvClient client = stepped(builder, time);
        clients.add(client);
        return client;
    }

    /** Returns a store with these keys and values, written one by one in its session 1. */
    FakeStore storeWith(String... keysAndValues) {
        FakeStore store = new FakeStore();
        KvClient writer = client(kept(FakeMember.start(store)));
        for (int i = 0; i < keysAndValues.length; i += 2) {
            writer.put(keysAndValues[i], keysAndValues[i + 1]);
        }
        return store;
    }

    static String read(Kv db, String key) {
        return db.get(key).map(KeyValue::valueText).orElse("absent");
    }
}
