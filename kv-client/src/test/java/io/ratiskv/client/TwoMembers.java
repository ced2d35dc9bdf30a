package io.ratiskv.client;

import static io.ratiskv.client.TestClients.untimed;

import io.ratiskv.client.fake.FakeMember;
import io.ratiskv.client.fake.FakeStore;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;

/** A client of two scripted members with one store. */
abstract class TwoMembers {
    final FakeStore store = new FakeStore();
    final FakeMember one = FakeMember.start(store);
    final FakeMember two = FakeMember.start(store);
    final KvClient db = untimed(one, two).build();

    @AfterEach
    void close() {
        db.close(Duration.ZERO);
        one.close();
        two.close();
    }
}
