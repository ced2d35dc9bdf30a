package io.ratiskv.cli.console.api;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.cli.health.Examination;
import io.ratiskv.cli.health.FakeMembers;
import io.ratiskv.cli.health.Finding;
import io.ratiskv.cli.health.MemberReport;
import io.ratiskv.cli.health.MemberView;
import io.ratiskv.cli.health.Scrape;
import io.ratiskv.client.AccessControl;
import io.ratiskv.client.AccessStatus;
import io.ratiskv.client.Admin;
import io.ratiskv.client.MemberRole;
import io.ratiskv.client.PermissionDeniedException;
import io.ratiskv.client.Range;
import io.ratiskv.client.RangeResult;
import io.ratiskv.client.memory.MemoryKv;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class RecentFindingsTest {
    private static final MemberReport LEADER = MemberReport.of(
            MemberView.ask(new FakeMembers("n1", MemberRole.LEADER), List.of("127.0.0.1:7101"))
                    .getFirst(),
            "",
            Scrape.NONE);

    private static final AccessStatus STATUS = new AccessStatus(true, 1, 1, 1, 0, "ann", false, List.of("clerk"));

    private final AtomicLong nanos = new AtomicLong();
    private final AtomicInteger requests = new AtomicInteger();
    private volatile boolean isGranted;
    private volatile CompletableFuture<Boolean> response = CompletableFuture.completedFuture(true);

    /** Rejects every request of an examination, whichever grants it reports. */
    private final MemoryKv db = new MemoryKv() {
        @Override
        public RangeResult range(Range range) {
            throw denied();
        }

        @Override
        public Admin admin() {
            throw denied();
        }

        @Override
        public AccessControl accessControl() {
            return (AccessControl) Proxy.newProxyInstance(
                    getClass().getClassLoader(),
                    new Class<?>[] {AccessControl.class},
                    (_, method, _) -> method.getName().equals("status") ? STATUS : Optional.of(isGranted));
        }
    };

    private final RecentFindings findings = new RecentFindings(db, nanos::get);

    private PermissionDeniedException denied() {
        requests.incrementAndGet();
        response.join();
        return new PermissionDeniedException("ann may not read", null);
    }

    private List<String> poll(Duration timeout) {
        return findings.get(LEADER, List.of(LEADER), timeout).stream()
                .flatMap(part -> part.findings().stream())
                .map(Finding::what)
                .toList();
    }

    private int requestsAt(Duration time) {
        nanos.set(time.toNanos());
        poll(TIMEOUT);
        return requests.getAndSet(0);
    }

    @Test
    void a_denied_user_gets_notes_and_does_not_fill_the_audit_log() {
        assertThat(poll(TIMEOUT)).isNotEmpty().allMatch(what -> what.contains("not examined: ann may not read"));
        int all = requestsAt(Duration.ZERO);

        assertThat(requestsAt(MemberPoller.AFTER_DENIAL.minusSeconds(1))).isZero();
        assertThat(requestsAt(MemberPoller.AFTER_DENIAL)).isEqualTo(all);
    }

    @Test
    void each_examination_is_repeated_after_its_own_interval() {
        isGranted = true;
        int all = requestsAt(Duration.ZERO);

        assertThat(requestsAt(Duration.ofSeconds(2))).isZero();
        assertThat(requestsAt(RecentFindings.interval(Examination.SYNC))).isBetween(1, all - 1);
        assertThat(requestsAt(RecentFindings.interval(Examination.RESTRICTIONS)))
                .isEqualTo(all);
    }

    @Test
    void a_blocked_examination_does_not_block_the_page_and_is_not_started_twice() {
        response = new CompletableFuture<>();

        assertThat(poll(Duration.ZERO)).isNotEmpty().allMatch(what -> what.contains("has not finished"));
        assertThat(poll(Duration.ZERO)).allMatch(what -> what.contains("has not finished"));

        response.complete(true);
        int first = requestsAt(Duration.ZERO);
        assertThat(requestsAt(MemberPoller.AFTER_DENIAL)).isEqualTo(first);
    }
}
