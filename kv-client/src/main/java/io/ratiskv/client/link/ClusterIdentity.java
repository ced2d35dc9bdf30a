package io.ratiskv.client.link;

import io.ratiskv.client.KvClient;
import io.ratiskv.client.Member;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Distinguishes a cluster from one that was restored or rebuilt under its name. The id of its history does that. Where
 * one is missing, as in release 0.4, the members do: each has a new incarnation.
 *
 * @param incarnations of the members, sorted; without those that are unknown
 * @param historyId empty if it is unknown
 */
record ClusterIdentity(String name, List<String> incarnations, String historyId) {
    private static final int INCARNATION_CHARS_SHOWN = 8;

    ClusterIdentity(String name, List<String> incarnations) {
        this(name, incarnations, "");
    }

    /** @param last the previous result, if any. The history is read again only if the members have changed since */
    static ClusterIdentity of(String name, KvClient db, @Nullable ClusterIdentity last) {
        List<String> incarnations = db.admin().members().stream()
                .map(Member::incarnation)
                .filter(incarnation -> !incarnation.isEmpty())
                .sorted()
                .toList();
        boolean unchanged = last != null && !incarnations.isEmpty() && incarnations.equals(last.incarnations);
        String historyId = last != null && unchanged
                ? last.historyId
                : db.admin().history().id();
        return new ClusterIdentity(name, incarnations, historyId);
    }

    boolean isSameCluster(ClusterIdentity other) {
        // No two histories share an incarnation, whereas an id can change until log format 7 has stored it.
        boolean sharesMember = !Collections.disjoint(incarnations, other.incarnations);
        boolean sameHistory = (historyId.isEmpty() || other.historyId.isEmpty())
                ? (incarnations.isEmpty() || other.incarnations.isEmpty())
                : historyId.equals(other.historyId);
        return name.equals(other.name) && (sharesMember || sameHistory);
    }

    /** Returns whether a record of the cluster is up to date. Release 0.4 removes the history from it at each start. */
    boolean isRecordedAs(ClusterIdentity recorded) {
        return recorded.equals(this) || recorded.equals(new ClusterIdentity(name, incarnations));
    }

    /**
     * Returns the word with which an operator accepts this cluster in place of an earlier one. No other restore has it.
     */
    String token() {
        if (incarnations.isEmpty()) {
            return name;
        }
        String first = incarnations.get(0);
        return name + "@" + first.substring(0, Math.min(first.length(), INCARNATION_CHARS_SHOWN));
    }
}
