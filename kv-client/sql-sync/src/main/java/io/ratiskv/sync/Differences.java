package io.ratiskv.sync;

import java.util.List;
import java.util.Optional;

/**
 * The result of comparing a table with the store.
 *
 * @param equal the rows that equal their keys
 * @param inFlight the keys with a change that the job has not moved yet
 * @param different the keys that are wrong, missing or extra although no change is pending
 * @param examples the first 100 of the different keys
 * @param incomplete why the changes in flight cannot be expected to arrive soon, such as an unfinished load or a job
 *     that is blocked or not running; empty if they can. An empty prefix that no capture writes also makes the
 *     verification of a follower incomplete
 * @param notes what the comparison leaves out, such as the fields that a follower ignores
 */
public record Differences(
        long equal,
        long inFlight,
        long different,
        List<Example> examples,
        Optional<String> incomplete,
        List<String> notes) {
    /** A key that differs, and how. The reason contains no column values. */
    public record Example(String key, String reason) {}

    public Differences {
        examples = List.copyOf(examples);
        notes = List.copyOf(notes);
    }

    /** Returns whether the table and the store are equal, apart from changes that are about to arrive. */
    public boolean isEqual() {
        return different == 0 && incomplete.isEmpty();
    }
}
