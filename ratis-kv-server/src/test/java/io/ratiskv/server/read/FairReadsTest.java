package io.ratiskv.server.read;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.Consistency;
import io.ratiskv.protocol.RangeRequest;
import io.ratiskv.protocol.RangeResponse;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FairReadsTest extends ServedReads {
    private static final RangeRequest SCAN = request(Consistency.LOCAL).toBuilder()
            .setRangeEnd(ByteString.copyFromUtf8("l"))
            .build();

    private final Queue<Runnable> turns = new ArrayDeque<>();

    @BeforeEach
    void slowDown() {
        ranges = new FairReads(turns::add, clock);
        state.beforeEachPage(() -> clock.advance(Duration.ofMillis(50)));
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 1_000})
    void a_neighbor_does_not_wait_for_a_thousand_scans_of_other_connections(int connections) {
        List<Answer<RangeResponse>> scans = scans(1_000, connections);
        run(30);

        Answer<RangeResponse> neighbor = scans(1, 1).get(0);
        run(2);

        assertThat(neighbor.continued).containsExactly(false);
        run(turns.size());
        assertThat(scans).allMatch(scan -> scan.continued.contains(false));
    }

    @Test
    void the_first_of_many_long_scans_finishes_before_all_have_started() {
        state.become(1, 12, 1);
        List<Answer<RangeResponse>> scans = scans(1_000, 1);

        run(200);

        assertThat(scans.get(0).continued).endsWith(false);
    }

    private List<Answer<RangeResponse>> scans(int count, int connections) {
        List<Answer<RangeResponse>> scans = IntStream.range(0, count)
                .mapToObj(i -> new Answer<RangeResponse>(100))
                .toList();
        for (int i = 0; i < count; i++) {
            scans.get(i).sender = scans.get(i % connections);
            reads.range(SCAN, clock.in(Duration.ofHours(1)), scans.get(i));
        }
        return scans;
    }

    private void run(int count) {
        IntStream.range(0, count).forEach(i -> turns.remove().run());
    }
}
