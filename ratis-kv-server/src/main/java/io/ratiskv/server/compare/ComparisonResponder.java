package io.ratiskv.server.compare;

import io.ratiskv.protocol.AppliedMark;
import io.ratiskv.protocol.ComparisonRequest;
import io.ratiskv.protocol.ComparisonResponse;
import io.ratiskv.server.apply.AppliedMarks;
import io.ratiskv.server.apply.ComparableRows;
import io.ratiskv.server.apply.StateSummary;
import io.ratiskv.server.command.LogPosition;
import io.ratiskv.server.consensus.NotAppendedException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Describes this member to the one that compares. Thread-safe; may block briefly on the log. */
final class ComparisonResponder {
    private final ComparedMember member;
    private final Findings findings;
    private final @Nullable RowDigester rows;

    /** @param rows null if this member does not read its rows */
    ComparisonResponder(ComparedMember member, Findings findings, @Nullable RowDigester rows) {
        this.member = member;
        this.findings = findings;
        this.rows = rows;
    }

    ComparisonResponse respond(ComparisonRequest request) {
        ComparisonResponse.Builder response = ComparisonResponse.newBuilder().setFindings(findings.toMessage());
        AppliedMarks marks;
        try {
            marks = member.state().marks();
        } catch (NotAppendedException installingSnapshot) {
            return response.build();
        }
        if (rows != null) {
            response.setRowsVersion(ComparableRows.VERSION);
            if (request.hasRows()) {
                response.setRows(rows.progress(request.getRows()));
            }
        }
        Optional<LogPosition> newest = marks.newest().map(StateSummary::applied);
        if (newest.isPresent()) {
            mark(marks, newest.get().index(), newest.get()).ifPresent(response::setNewest);
            for (long index : request.getIndexesList()) {
                mark(marks, index, newest.get()).ifPresent(response::addMarks);
            }
        }
        return response.build();
    }

    private Optional<AppliedMark> mark(AppliedMarks marks, long index, LogPosition newest) {
        AppliedMark.Builder mark = AppliedMark.newBuilder().setIndex(index);
        Optional<AppliedMarks.Mark> remembered = marks.at(index);
        if (remembered.isPresent()) {
            return Optional.of(mark.setTerm(remembered.get().term())
                    .setHash(remembered.get().hash())
                    .build());
        }
        // A log that has the applied entry also has the committed ones before it (Raft's log matching property).
        boolean isCommitted = index > 0 && index < newest.index() && member.termInLog(newest.index()) == newest.term();
        return isCommitted ? Optional.of(mark.setTerm(member.termInLog(index)).build()) : Optional.empty();
    }
}
