package io.ratiskv.sync.internal.state;

import io.ratiskv.client.Kv;
import io.ratiskv.sync.JobStatus.Remedy;
import io.ratiskv.sync.internal.JobBlockedException;
import java.util.stream.Stream;

/**
 * Whether a job may create its missing tables and its bookmark. A job that the store knows has had them, so a restore
 * may be about to load them, and would fail on what the job has created.
 *
 * @param isEnabled the setting {@code create-tables}, which does not apply to the bookmark
 * @param remedy how an operator lets a known job start again in this database; empty if the job is not known
 */
public record CreationPolicy(boolean isEnabled, Remedy decision, String remedy) {
    /** For a job that an operator has told to start again, or that cannot ask the store. */
    public static CreationPolicy of(boolean isEnabled) {
        return new CreationPolicy(isEnabled, Remedy.NONE, "");
    }

    /**
     * Asks the store. Call this before looking for the tables, because another process may be creating them.
     *
     * @param remedy completes the sentence "If this database replaces that one, ..."
     * @param keys the keys that the job writes only after it has created its tables
     */
    public static CreationPolicy unlessKnown(Kv db, boolean isEnabled, Remedy decision, String remedy, String... keys) {
        return new CreationPolicy(
                isEnabled, decision, Stream.of(keys).anyMatch(key -> db.get(key).isPresent()) ? remedy : "");
    }

    public boolean isKnown() {
        return !remedy.isEmpty();
    }

    /** @param missing names what the known job does not find */
    public JobBlockedException refusal(String missing) {
        return JobBlockedException.nameTaken(
                        missing + " is missing or not visible to the user, although the store knows a"
                                + " job of this name. If a restore is in progress, the job continues after it. Otherwise the name"
                                + " belongs to a job of another database; check the URL, or choose another name. If this database"
                                + " replaces that one, " + remedy)
                .offering(decision);
    }
}
