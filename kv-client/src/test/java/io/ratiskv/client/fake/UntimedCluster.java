package io.ratiskv.client.fake;

import io.ratiskv.client.ClientSettings;
import io.ratiskv.client.Consistency;
import io.ratiskv.client.internal.cluster.CallOptions;
import io.ratiskv.client.internal.cluster.Cluster;
import io.ratiskv.client.internal.connection.ConnectedCluster;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Connects to a fake member in stopped time, so that only a {@link ManualClock} matters. */
public final class UntimedCluster {
    public static final Duration TIMEOUT = Duration.ofHours(1);
    public static final CallOptions OPTIONS =
            new CallOptions(TIMEOUT, Consistency.LINEARIZABLE, 0, true, List.of(), () -> null);

    private UntimedCluster() {}

    public static Cluster connect(FakeMember member, int inFlightMax) {
        ClientSettings settings = new ClientSettings(
                List.of(member.address()),
                "test",
                Optional.empty(),
                Optional.empty(),
                TIMEOUT,
                Consistency.LINEARIZABLE,
                inFlightMax,
                TIMEOUT,
                TIMEOUT,
                Duration.ZERO,
                1 << 20,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
        return new ConnectedCluster(settings, InetAddress::getAllByName, TIMEOUT, SteppedTime::stopped);
    }
}
