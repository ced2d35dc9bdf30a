package io.ratiskv.client.link;

import io.ratiskv.client.KvClient;
import io.ratiskv.client.Member;
import java.util.Collections;
import java.util.List;

/**
 * Distinguishes a cluster from one that was restored from it. A restore can keep the name, but gives every member a new
 * incarnation.
 *
 * @param incarnations of the members, sorted; without those that are unknown
 */
record ClusterIdentity(String name, List<String> incarnations) {
    private static final int INCARNATION_CHARS_SHOWN = 8;

    static ClusterIdentity of(String name, KvClient db) {
        return new ClusterIdentity(
                name,
                db.admin().members().stream()
                        .map(Member::incarnation)
                        .filter(incarnation -> !incarnation.isEmpty())
                        .sorted()
                        .toList());
    }

    boolean isSameCluster(ClusterIdentity other) {
        return name.equals(other.name)
                && (incarnations.isEmpty()
                        || other.incarnations.isEmpty()
                        || !Collections.disjoint(incarnations, other.incarnations));
    }

    /** Returns the word with which an operator accepts this cluster in place of an earlier one. No other restore has it. */
    String token() {
        if (incarnations.isEmpty()) {
            return name;
        }
        String first = incarnations.get(0);
        return name + "@" + first.substring(0, Math.min(first.length(), INCARNATION_CHARS_SHOWN));
    }
}
