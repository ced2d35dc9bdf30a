package io.ratiskv.transactions;

import io.ratiskv.client.InvalidArgumentException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The name under which a database lists a prepared branch. It contains everything that another process needs to finish
 * the branch, so branches need not be registered anywhere. It uses at most 197 of the 199 characters that PostgreSQL
 * allows.
 *
 * @param group the services that take part in each other's transactions; see {@link ServiceGroup#name}
 * @param number assigned by the process that prepared the branch; a retried call gets a different one
 * @param deadlineMillis the transaction's deadline, by the clock of the process that started it
 */
record BranchName(String group, TransactionId transaction, String database, TransactionId number, long deadlineMillis) {
    private static final int NAME_MAX = 40;
    static final String NAME_PATTERN = "[A-Za-z0-9_.-]{1," + NAME_MAX + "}";
    private static final Pattern NAME = Pattern.compile(NAME_PATTERN);
    static final String GROUP_PATTERN = NAME_PATTERN + "/" + NAME_PATTERN;
    private static final Pattern TEXT = Pattern.compile("kv:(" + GROUP_PATTERN + "):(" + TransactionId.PATTERN
            + "):([A-Za-z0-9_.-]+):(" + TransactionId.PATTERN + "):([0-9]{1,15})");

    /** Validates the name of a group or database, which becomes part of keys, SQL and headers. */
    static String checkName(String field, String name) {
        if (!NAME.matcher(name).matches()) {
            throw new InvalidArgumentException(
                    field,
                    "must have 1 to " + NAME_MAX + " letters, digits, dots, dashes or underscores, is '" + name + "'");
        }
        return name;
    }

    /** The prefix of all branch names. */
    static final String PREFIX = "kv:";

    /** Returns the prefix of the branch names of one group. */
    static String prefix(String group) {
        return PREFIX + group + ":";
    }

    /** Returns the prefix of the branch names of all groups with this configured name, in any cluster. */
    static String prefixOfAll(String chosen) {
        return PREFIX + chosen + "/";
    }

    /** Whether the given cluster decides this branch. */
    boolean isOfCluster(String cluster) {
        return group.equals(ServiceGroup.name(group.substring(0, group.indexOf('/')), cluster));
    }

    /** Whether the transaction's deadline has passed, by this process's clock. */
    boolean isOverdue() {
        return deadlineMillis < System.currentTimeMillis();
    }

    /** Returns empty if the name was not created by this library. */
    static Optional<BranchName> parse(String text) {
        Matcher parts = TEXT.matcher(text);
        return parts.matches()
                ? Optional.of(new BranchName(
                        parts.group(1),
                        TransactionId.parse(parts.group(2)),
                        parts.group(3),
                        TransactionId.parse(parts.group(4)),
                        Long.parseLong(parts.group(5))))
                : Optional.empty();
    }

    @Override
    public String toString() {
        return prefix(group) + transaction + ":" + database + ":" + number + ":" + deadlineMillis;
    }
}
