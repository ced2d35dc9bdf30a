package io.ratiskv.client;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Tells when the revisions of the retained history were written, by the wall clock of the leader that proposed them.
 * Times are known for spans of revisions. A span covers about a second for at least the last 2,000 seconds with writes,
 * and more further back. A clock can step back, so the times of successive spans need not ascend.
 *
 * @param revision the latest revision
 * @param compactRevision the oldest revision that can be read; 0 if nothing was compacted
 * @param now the wall clock of the member that responded
 * @param spans ascending and disjoint. Revisions that a leader of an earlier version wrote are in no span
 */
public record RevisionTimes(long revision, long compactRevision, Instant now, List<Span> spans) {
    /** An empty store is at revision 1. */
    private static final long FIRST_WRITE = 2;

    /** The revisions {@code first} to {@code last}, each written between {@code earliest} and {@code latest}. */
    public record Span(long first, long last, Instant earliest, Instant latest) {}

    /**
     * The position of a time among the revisions. Those below {@code possiblyFrom} were written before the time, and
     * those from {@code certainlyFrom} on at or after it. The revisions in between, if any, may be on either side.
     */
    public record Boundary(long possiblyFrom, long certainlyFrom) {}

    public RevisionTimes {
        spans = List.copyOf(spans);
    }

    /** Returns the span of a revision; empty if its time is unknown. */
    public Optional<Span> spanOf(long ofRevision) {
        return spans.stream()
                .filter(span -> span.first() <= ofRevision && ofRevision <= span.last())
                .findFirst();
    }

    /** Locates a time. Revisions that are in no span are assumed to lie between the spans around them. */
    public Boundary boundary(Instant time) {
        long possiblyFrom = revision + 1;
        long certainlyFrom = FIRST_WRITE;
        for (Span span : withoutGaps()) {
            if (!span.latest().isBefore(time)) {
                possiblyFrom = Math.min(possiblyFrom, span.first());
            }
            if (span.earliest().isBefore(time)) {
                certainlyFrom = span.last() + 1;
            }
        }
        return new Boundary(possiblyFrom, certainlyFrom);
    }

    private List<Span> withoutGaps() {
        List<Span> all = new ArrayList<>();
        long next = FIRST_WRITE;
        Instant before = Instant.MIN;
        for (Span span : spans) {
            if (span.first() > next) {
                all.add(gap(next, span.first() - 1, before, span.earliest()));
            }
            all.add(span);
            next = span.last() + 1;
            before = span.latest();
        }
        if (next <= revision) {
            all.add(gap(next, revision, before, now));
        }
        return all;
    }

    private static Span gap(long first, long last, Instant before, Instant after) {
        return before.isAfter(after) ? new Span(first, last, after, before) : new Span(first, last, before, after);
    }
}
