package io.ratiskv.server.apply;

import io.ratiskv.protocol.RevisionTimesResponse;
import io.ratiskv.server.mvcc.HistoryTimes;
import io.ratiskv.server.mvcc.MvccStore;
import java.util.List;
import java.util.concurrent.locks.Lock;
import java.util.function.Supplier;

/**
 * Computes the revision to compact to, given how much history must stay readable, and reports how far back
 * history reaches.
 *
 * <p>Thread: any.
 */
public final class Retention {
    private final MvccStore mvcc;
    private final Lock writer;
    private final Supplier<StateSummary> summary;

    /** @param writer held while an entry is being applied */
    Retention(MvccStore mvcc, Lock writer, Supplier<StateSummary> summary) {
        this.mvcc = mvcc;
        this.writer = writer;
        this.summary = summary;
    }

    /** Revision to compact to so that the newest {@code revisions} stay readable; 0 if there is nothing to compact. */
    public long keepingRevisions(long revisions) {
        return worthwhile(summary.get().revision() - Math.max(0, revisions - 1));
    }

    /**
     * Revision to compact to so that every state of the last {@code millis} of log time stays readable; 0 if there is
     * nothing to compact. Errs on the side of keeping more. Waits while an entry is being applied.
     */
    public long keepingMillis(long millis) {
        writer.lock();
        try {
            return worthwhile(mvcc.times().revisionAt(summary.get().logTimeMillis() - millis));
        } finally {
            writer.unlock();
        }
    }

    /** When the revisions of the retained history were written. Waits while an entry is being applied. */
    public RevisionTimesResponse revisionTimes() {
        RevisionTimesResponse.Builder response = RevisionTimesResponse.newBuilder();
        List<HistoryTimes.Span> spans;
        writer.lock();
        try {
            response.setRevision(summary.get().revision())
                    .setCompactRevision(summary.get().compactRevision());
            spans = mvcc.times().spans();
        } finally {
            writer.unlock();
        }
        for (HistoryTimes.Span span : spans) {
            response.addSpansBuilder()
                    .setFirstRevision(span.first())
                    .setLastRevision(span.last())
                    .setEarliestMs(span.earliestMillis())
                    .setLatestMs(span.latestMillis());
        }
        return response.build();
    }

    private long worthwhile(long revision) {
        return revision > summary.get().compactRevision() && revision > MvccStore.EMPTY_REVISION ? revision : 0;
    }
}
