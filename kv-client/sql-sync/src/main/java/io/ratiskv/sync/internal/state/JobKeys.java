package io.ratiskv.sync.internal.state;

import io.ratiskv.sync.internal.settings.JobNames;

/** The keys in which a job keeps its state in the store. */
public final class JobKeys {
    public static final String ROOT = JobNames.RESERVED_PREFIX;
    static final String STATUS = "/status";

    private JobKeys() {}

    public static String receiptKey(String job) {
        return ROOT + job + "/receipt";
    }

    /** The key of an outbox's lineage. */
    public static String lineageKey(String job) {
        return ROOT + job + "/lineage";
    }

    /** The key of a {@link MessageLoss}. */
    public static String lossKey(String job) {
        return ROOT + job + "/lost-messages";
    }

    public static String tablesKey(String job) {
        return ROOT + job + "/tables";
    }

    /** The key of the lost tables and columns that the follower of a set continues without. */
    public static String acceptedKey(String job) {
        return ROOT + job + "/accepted";
    }

    /** The key of the repairs of a captured set that concern only some columns. */
    public static String columnRepairsKey(String job) {
        return ROOT + job + "/column-repairs";
    }

    public static String columnsKey(String job) {
        return ROOT + job + "/columns";
    }

    public static String schemaKey(String job) {
        return ROOT + job + "/schema";
    }

    /** The key of the columns that the values of a follower's prefix have had a field for. */
    public static String filledKey(String job) {
        return ROOT + job + "/filled-columns";
    }

    public static String incarnationsKey(String job) {
        return ROOT + job + "/incarnations";
    }

    public static String followerKey(String job) {
        return ROOT + job + "/follower";
    }

    public static String inboxKey(String job) {
        return ROOT + job + "/inbox";
    }

    public static String statusKey(String job) {
        return ROOT + job + STATUS;
    }

    public static String comparedKey(String job) {
        return ROOT + job + "/compared";
    }

    public static String differencesKey(String job) {
        return ROOT + job + "/differences";
    }

    /** The prefix of the keys that record which messages a follower has inserted. */
    public static String witnessesPrefix(String job) {
        return ROOT + job + "/inserted/";
    }

    /** Exists if a capture's prefix may have keys of forms that it does not know. */
    public static String earlierKeysKey(String job) {
        return ROOT + job + "/earlier-keys";
    }

    /** The prefix of the keys that record which forms of keys a capture has written. */
    public static String keyFormsPrefix(String job) {
        return ROOT + job + "/key-forms/";
    }
}
