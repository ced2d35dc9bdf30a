package io.ratiskv.client;

import static io.ratiskv.client.TestClients.stepped;
import static io.ratiskv.client.TestClients.untimed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.client.fake.FakeMember;
import io.ratiskv.client.fake.FakeMember.Action;
import io.ratiskv.client.fake.FakeStore;
import io.ratiskv.protocol.ErrorCode;
import java.time.Duration;
import java.util.Iterator;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Paged reads across an outage that is longer than the deadline of a call. */
class OutageTest {
    private static final int KEYS = 300;

    private final FakeMember member = FakeMember.start(new FakeStore());
    private final KvClient db = stepped(untimed(member));

    @BeforeEach
    void fill() {
        for (int i = 0; i < KEYS; i++) {
            db.put("k" + i, "v");
        }
    }

    @AfterEach
    void close() {
        db.close(Duration.ZERO);
        member.close();
    }

    /** From the second page on. */
    private void begin(Action outage) {
        AtomicInteger pages = new AtomicInteger();
        member.script(request -> !request.hasRange() || pages.getAndIncrement() == 0 ? Action.SERVE : outage);
    }

    /** Calls that are made now fail, and so have all that were made before. */
    private void endAfterADeadline(Kv hasty) {
        assertThatThrownBy(() -> hasty.get("k1")).isInstanceOf(UnavailableException.class);
        member.script(request -> Action.SERVE);
    }

    @Tag("extended")
    @Test
    void a_scan_continues_after_an_outage_between_two_pages() {
        // It must expire once, and yet suffice for each page on a busy machine.
        Kv hasty = db.withDeadline(Duration.ofSeconds(2));
        begin(Action.LOSE_REQUEST);
        long seen = hasty.scan(Range.all())
                .peek(entry -> {
                    if (entry.keyText().equals("k0")) {
                        endAfterADeadline(hasty);
                    }
                })
                .count();

        assertThat(seen).isEqualTo(KEYS);
    }

    @Test
    void paging_resumes_where_it_failed() {
        begin(Action.errorUntilAfterTheDeadline(ErrorCode.NO_LEADER));
        Iterator<RangeResult> pages = db.pages(Range.all());
        int seen = pages.next().entries().size();

        assertThatThrownBy(pages::next).isInstanceOf(UnavailableException.class);
        member.script(request -> Action.SERVE);
        while (pages.hasNext()) {
            seen += pages.next().entries().size();
        }

        assertThat(seen).isEqualTo(KEYS);
    }
}
