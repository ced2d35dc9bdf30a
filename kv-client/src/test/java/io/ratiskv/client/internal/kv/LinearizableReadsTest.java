package io.ratiskv.client.internal.kv;

import static io.ratiskv.client.TestClients.untimed;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.Consistency;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Range;
import io.ratiskv.client.fake.FakeMember;
import io.ratiskv.client.fake.FakeStore;
import io.ratiskv.protocol.Request.BodyCase;
import java.util.List;
import org.junit.jupiter.api.Test;

class LinearizableReadsTest {
    @Test
    void all_reads_and_views_ignore_the_default_of_the_application() {
        try (FakeMember member = FakeMember.start(new FakeStore());
                KvClient local = untimed(member).consistency(Consistency.LOCAL).build()) {
            KvClient db = LinearizableReads.of(local);
            db.put("a", "1");
            assertThat(db.get("a")).isPresent();
            assertThat(db.getAll(List.of("a", "b"))).hasSize(1);
            assertThat(db.scan(Range.all())).hasSize(1);
            assertThat(db.withDeadline(TIMEOUT).get("a")).isPresent();
            assertThat(db.async().get("a").join()).isPresent();

            assertThat(member.seen(BodyCase.RANGE))
                    .extracting(request -> request.getRange().getConsistency().name())
                    .containsOnly("LINEARIZABLE");
        }
    }
}
