package io.ratiskv.client;

import io.ratiskv.client.fake.FakeMember;
import io.ratiskv.client.fake.FakeStore;
import org.junit.jupiter.api.AfterEach;

/** Two scripted members with one store; each test has clients of its own. */
abstract class LeaderAndFollower {

    final FakeStore store = new FakeStore();
    final FakeMember leader = FakeMember.start(store);
    final FakeMember follower = FakeMember.start(store);

    @AfterEach
    void close() {
        leader.close();
        follower.close();
    }
}
