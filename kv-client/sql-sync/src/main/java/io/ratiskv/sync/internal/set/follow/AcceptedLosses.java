package io.ratiskv.sync.internal.set.follow;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.Compare;
import io.ratiskv.client.Kv;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Put;
import io.ratiskv.client.Txn;
import io.ratiskv.sync.internal.set.ColumnHistory;
import io.ratiskv.sync.internal.set.Marker;
import io.ratiskv.sync.internal.set.Omission;
import io.ratiskv.sync.internal.set.SetKeys;
import io.ratiskv.sync.internal.set.SourceTable;
import io.ratiskv.sync.internal.set.copy.SetPart;
import io.ratiskv.sync.internal.settings.CaptureSetSettings;
import io.ratiskv.sync.internal.settings.FollowSetSettings;
import io.ratiskv.sync.internal.settings.JobSettings;
import io.ratiskv.sync.internal.sql.Json;
import io.ratiskv.sync.internal.state.JobKeys;
import io.ratiskv.sync.internal.state.StoreCalls;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The tables and columns that a set has lost, and that one follower continues without. They have a key of their own,
 * which followers of earlier releases leave alone.
 *
 * @param revision that of the key; 0 if it does not exist
 */
public record AcceptedLosses(Set<SetPart> parts, long revision) {
    static AcceptedLosses read(Kv db, String job) {
        return db.get(JobKeys.acceptedKey(job))
                .map(entry -> new AcceptedLosses(
                        Json.array(Json.parse(entry.value())).stream()
                                .map(Json::array)
                                .map(pair -> new SetPart(Json.string(pair.get(0)), Json.string(pair.get(1))))
                                .collect(Collectors.toSet()),
                        entry.modRevision()))
                .orElse(new AcceptedLosses(Set.of(), 0));
    }

    /** Accepts all losses that the capture has published so far. Needs no database. */
    public static void acceptAll(KvClient db, FollowSetSettings follow) {
        SetKeys keys = new SetKeys(follow.prefix());
        Map<String, SourceTable> sources = SourceTable.readAll(db, keys, 0);
        List<Omission> omissions =
                Marker.latest(db, keys).map(Marker::omissions).orElse(List.of());
        Set<SetPart> lost = new HashSet<>(read(db, follow.name()).parts());
        lost.removeIf(part -> part.column().isEmpty());
        FilledTables.read(db, follow.name()).parts().forEach(lost::add);
        // A follower that is behind can still write these before it meets their loss.
        omissions.forEach(omission -> lost.add(SetPart.whole(omission.table())));
        sources.forEach((name, source) -> Stream.concat(
                        source.lost().stream(),
                        source.history().former().stream().map(ColumnHistory.Former::name))
                .forEach(column -> lost.add(new SetPart(name, column))));
        lost.removeIf(part ->
                part.isIn(sources, omissions) || (!part.column().isEmpty() && !sources.containsKey(part.table())));
        StoreCalls.commit(db, Txn.of(put(follow.name(), lost)));
    }

    /** Adds what the settings of the follower's capture have removed from the set, if that is among the user's jobs. */
    AcceptedLosses withExclusions(
            FollowSetSettings follow, List<JobSettings> own, FilledTables owned, Map<String, SourceTable> sources) {
        Set<SetPart> all = new HashSet<>(parts);
        for (JobSettings job : own) {
            if (job instanceof CaptureSetSettings capture && capture.name().equals(follow.source())) {
                owned.parts()
                        .filter(part -> !part.isIn(sources, List.of())
                                && part.isExcludedBy(capture.tables(), capture.columns()))
                        .forEach(all::add);
            }
        }
        return new AcceptedLosses(all, revision);
    }

    /** Removes what has returned since the decision, so that another loss needs another one. */
    AcceptedLosses withoutReturned(Marker marker, Map<String, SourceTable> sources) {
        Set<SetPart> rest = new HashSet<>(parts);
        rest.removeIf(part -> marker.revision() > revision && part.isIn(sources, marker.omissions()));
        return new AcceptedLosses(rest, revision);
    }

    /** Writes these unless an operator or another process has been faster. */
    void write(KvClient db, String job) {
        StoreCalls.commit(
                db,
                Txn.when(Compare.modRevision(JobKeys.acceptedKey(job)).equalTo(revision))
                        .then(put(job, parts)));
    }

    private static Put put(String job, Set<SetPart> parts) {
        return Put.of(
                Bytes.of(JobKeys.acceptedKey(job)),
                Json.write(parts.stream()
                        .map(part -> List.of(part.table(), part.column()))
                        .toList()));
    }
}
