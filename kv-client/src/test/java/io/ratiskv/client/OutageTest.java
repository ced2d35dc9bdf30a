package io.ratiskv.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.client.fake.FakeMember;
import io.ratiskv.client.fake.FakeMember.Action;
import io.ratiskv.client.fake.FakeStore;
import java.time.Duration;
import java.util.Iterator;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Paged reads across an outage that is longer than the deadline of a call. */
class OutageTest {
    private static final int KEYS = 300;

    private final FakeMember member = FakeMember.start(new FakeStore());
    private final KvClient db = KvClient.builder()
            .endpoints(member.address())
            .attemptTimeout(Duration.ofMillis(100))
            .build();
    private final Kv hasty = db.withDeadline(Duration.ofMillis(300));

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
    private void begin() {
        AtomicInteger pages = new AtomicInteger();
        member.script(request -> pages.getAndIncrement() == 0 ? Action.SERVE : Action.LOSE_REQUEST);
    }

    /** Calls that are made now fail, and so have all that were made before. */
    private void endAfterADeadline() {
        assertThatThrownBy(() -> hasty.get("k1")).isInstanceOf(UnavailableException.class);
        member.script(request -> Action.SERVE);
    }

    @Test
    void a_scan_continues_if_it_was_over_before_the_next_page_was_wanted() {
        begin();
        long seen = hasty.scan(Range.all())
                .peek(entry -> {
                    if (entry.keyText().equals("k0")) {
                        endAfterADeadline();
                    }
                })
                .count();

        assertThat(seen).isEqualTo(KEYS);
    }

    @Test
    void paging_resumes_where_it_failed() {
        begin();
        Iterator<RangeResult> pages = hasty.pages(Range.all());
        int seen = pages.next().entries().size();

        assertThatThrownBy(pages::next).isInstanceOf(UnavailableException.class);
        endAfterADeadline();
        while (pages.hasNext()) {
            seen += pages.next().entries().size();
        }

        assertThat(seen).isEqualTo(KEYS);
    }
}
