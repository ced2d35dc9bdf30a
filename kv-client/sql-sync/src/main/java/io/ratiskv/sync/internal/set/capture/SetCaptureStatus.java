package io.ratiskv.sync.internal.set.capture;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvException;
import io.ratiskv.client.Put;
import io.ratiskv.client.Txn;
import io.ratiskv.sync.JobStatus;
import io.ratiskv.sync.internal.JobBlockedException;
import io.ratiskv.sync.internal.capture.ChangeTable;
import io.ratiskv.sync.internal.job.JobMonitor;
import io.ratiskv.sync.internal.job.Worker.Backlog;
import io.ratiskv.sync.internal.job.Worker.Condition;
import io.ratiskv.sync.internal.relay.Receipt;
import io.ratiskv.sync.internal.relay.RelayTable;
import io.ratiskv.sync.internal.relay.RowFloor;
import io.ratiskv.sync.internal.relay.RowRelay;
import io.ratiskv.sync.internal.set.Marker;
import io.ratiskv.sync.internal.set.Omission;
import io.ratiskv.sync.internal.set.SchemaCatalog;
import io.ratiskv.sync.internal.set.SetKeys;
import io.ratiskv.sync.internal.settings.CaptureSetSettings;
import io.ratiskv.sync.internal.sql.Database;
import io.ratiskv.sync.internal.state.Bookmark;
import io.ratiskv.sync.internal.state.JobKeys;
import io.ratiskv.sync.internal.state.OwnTables;
import io.ratiskv.sync.internal.state.StoreCalls;
import java.sql.SQLException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Reports the backlog and the problems of a set's capture to its operator and to its sync followers. */
record SetCaptureStatus(KvClient db, Database database, CaptureSetSettings set, SetKeys keys) {
    private static final int OMISSION_NOTES_MAX = 20;

    /**
     * Returns whether an omission needs the capture's operator even if no follower uses it, because keys can be read
     * directly.
     */
    boolean isHeld(Omission omission, Predicate<String> isPublished) {
        return set.tables().included().isEmpty()
                ? omission.cause() == Omission.Cause.BLOCKED && isPublished.test(omission.table())
                : omission.needsOperator() && omission.columns().isEmpty();
    }

    Condition condition(SetInstallation.Installed installed, List<Omission> omissions) {
        return omissions.stream()
                .filter(omission -> isHeld(omission, installed.described()::containsKey))
                .findFirst()
                .map(omission -> new Condition(JobStatus.State.HOLDING, omission.reason()))
                .orElse(Condition.RUNNING);
    }

    static List<String> notes(SetInstallation.Installed installed, List<Omission> omissions) {
        Stream<String> reasons = omissions.stream()
                .sorted(Comparator.comparing((Omission omission) -> omission.cause() != Omission.Cause.BLOCKED))
                .limit(OMISSION_NOTES_MAX)
                .map(Omission::reason);
        Stream<String> rest = omissions.size() > OMISSION_NOTES_MAX
                ? Stream.of(omissions.size() - OMISSION_NOTES_MAX + " more tables are not current in the store")
                : Stream.empty();
        return Stream.concat(installed.notes().stream(), Stream.concat(reasons, rest))
                .toList();
    }

    Backlog measure(RowFloor floor) throws SQLException {
        Backlog backlog = database.transaction(session -> {
            RelayTable table = ChangeTable.of(set.name(), SchemaCatalog.ownTable(session, set.schema(), ""));
            return OwnTables.exists(session, table.name())
                    ? RowRelay.measure(
                            session,
                            Bookmark.findIfCreated(session, set.name(), table.name()),
                            table,
                            new RowRelay.Memory(floor))
                    : Backlog.NONE;
        });
        try {
            Optional<Marker> marker = Marker.latest(db, keys);
            long held = marker.map(Marker::omissions).orElse(List.of()).stream()
                    .filter(omission -> isHeld(
                            omission,
                            table -> StoreCalls.at(db, keys.description(table), 0)
                                    .isPresent()))
                    .count();
            return new Backlog(backlog.waiting(), held, backlog.lag(), backlog.rewinds(), backlog.duplicates())
                    .consistentAt(marker.map(Marker::timeMicros).orElse(0L));
        } catch (KvException e) {
            // The job's state reports the store's failure, and the backlog matters most then.
            return backlog;
        }
    }

    /** Followers pass the cause on to the readers that wait for a position. The next commit deletes it. */
    void publishIfBlocked(Exception cause) {
        Condition condition = JobMonitor.conditionOf(cause);
        try {
            if (condition.state() == JobStatus.State.BLOCKED && isOwner(cause)) {
                Bytes problem = Bytes.of("capture " + set.name() + " is blocked: " + condition.problem());
                if (!StoreCalls.at(db, keys.problem(), 0).map(KeyValue::value).equals(Optional.of(problem))) {
                    StoreCalls.commit(db, Txn.of(Put.of(keys.problem(), problem)));
                }
            }
        } catch (KvException | JobBlockedException e) {
            cause.addSuppressed(e);
        }
    }

    private boolean isOwner(Exception cause) {
        return !(cause instanceof JobBlockedException blocked && blocked.isNameTaken())
                && db.get(JobKeys.receiptKey(set.name()))
                        .filter(receipt -> Receipt.decode(receipt).prefix().equals(keys.prefix()))
                        .isPresent();
    }
}
