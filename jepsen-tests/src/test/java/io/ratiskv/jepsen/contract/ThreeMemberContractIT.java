package io.ratiskv.jepsen.contract;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.ratiskv.client.Consistency;
import io.ratiskv.client.Kv;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvException;
import io.ratiskv.client.Outcome;
import io.ratiskv.client.OutcomeUnknownException;
import io.ratiskv.client.Resolution;
import io.ratiskv.client.UnavailableException;
import io.ratiskv.jepsen.cluster.Member;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class ThreeMemberContractIT extends KvContract {

    ThreeMemberContractIT() {
        super(3);
    }

    @Test
    void without_a_quorum_writes_and_linearizable_reads_fail_and_the_outcome_is_resolved_after_recovery() {
        db().put(key("a"), "1");
        Member leader = cluster().awaitLeader(TIMEOUT);
        List<Member> followers =
                cluster().members().stream().filter(member -> member != leader).toList();
        try (KvClient client = client().deadline(TIMEOUT).build()) {
            Kv hurried = client.withDeadline(Duration.ofSeconds(2));
            client.put(key("a"), "2");
            KvException written;
            followers.forEach(member -> member.process().pause());
            try {
                long begun = System.nanoTime();
                written = catchThrowableOfType(KvException.class, () -> hurried.put(key("a"), "3"));
                assertThat(written).isInstanceOfAny(OutcomeUnknownException.class, UnavailableException.class);
                assertThat(catchThrowableOfType(UnavailableException.class, () -> hurried.get(key("a"))))
                        .isNotNull();
                assertThat(Duration.ofNanos(System.nanoTime() - begun)).isLessThan(TIMEOUT);
                assertThat(client.withConsistency(Consistency.LOCAL)
                                .get(key("a"))
                                .orElseThrow()
                                .valueText())
                        .isIn("1", "2");
            } finally {
                followers.forEach(member -> member.process().resume());
            }
            cluster().awaitLeader(TIMEOUT);
            cluster().awaitServing(TIMEOUT);
            boolean applied = false;
            if (written instanceof OutcomeUnknownException unknown) {
                Resolution resolved = client.resolve(unknown.id());
                assertThat(resolved.outcome()).isIn(Outcome.APPLIED, Outcome.NOT_APPLIED);
                applied = resolved.outcome() == Outcome.APPLIED;
            }
            assertThat(client.get(key("a")).orElseThrow().valueText()).isEqualTo(applied ? "3" : "2");
            client.put(key("a"), "4");
        }
    }
}
