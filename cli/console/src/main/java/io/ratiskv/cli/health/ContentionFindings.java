package io.ratiskv.cli.health;

import io.ratiskv.cli.health.Finding.Severity;
import io.ratiskv.cli.text.Quoting;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvException;
import io.ratiskv.client.MemberFigures.HotKey;
import io.ratiskv.client.PermissionDeniedException;
import java.util.List;

/** Finds the keys for which transactions compete most. These are notes, because the cluster itself is healthy. */
public final class ContentionFindings {
    /** Occasional conflicts are normal. */
    private static final int CONFLICTS_AND_WAITS_MIN = 20;

    private static final int KEYS_MAX = 5;

    private ContentionFindings() {}

    public static List<Finding> ask(KvClient db, MemberReport leader) {
        try {
            return db.admin().figures(leader.endpoint()).hotKeys().stream()
                    .filter(hot -> hot.conflicts() + hot.waits() >= CONFLICTS_AND_WAITS_MIN)
                    .limit(KEYS_MAX)
                    .map(ContentionFindings::of)
                    .toList();
        } catch (KvException failure) {
            return List.of(new Finding(
                    Severity.NOTE,
                    "",
                    "contention was not examined: " + failure.getMessage(),
                    failure instanceof PermissionDeniedException
                            ? "this requires 'observe'"
                            : "retry when the cluster responds"));
        }
    }

    private static Finding of(HotKey hot) {
        String key = hot.key().map(Quoting::quote).orElse("a key that you may not read");
        String mean = hot.waits() == 0 ? "" : " of " + hot.waited().toMillis() / hot.waits() + " ms on average";
        return new Finding(
                Severity.NOTE,
                "",
                "transactions compete for " + key + ": within two minutes, " + hot.conflicts() + " conflicts and "
                        + hot.waits() + " waits" + mean,
                "they run one at a time; if that is too slow, use an add, split the key or shorten the transactions");
    }
}
