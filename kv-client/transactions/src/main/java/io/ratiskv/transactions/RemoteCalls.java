package io.ratiskv.transactions;

import io.ratiskv.client.InvalidArgumentException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the calls to other services within a transaction, and the branches that they have prepared. Only branches
 * whose vote has arrived commit. A call without a vote may have left a branch, so the transaction then cannot commit at
 * all.
 *
 * <p>A header has the form {@code 1;GROUP;TRANSACTION;DEADLINE;CALL}, and a vote the form
 * {@code 1;TRANSACTION;CALL;DATABASE:NUMBER,...}. The first field is the version.
 *
 * <p>Thread-safe: calls can be concurrent, and their responses arrive on threads of the HTTP client.
 */
final class RemoteCalls {
    /** The maximum number of databases in one transaction, across all services. */
    static final int BRANCHES_MAX = 20;

    /** Continues a message about a missing vote. */
    static final String MAY_HAVE_COMMITTED = ": the call has failed, or the called service does not take part. In the"
            + " latter case it may have committed its work on its own, and a retry would repeat it; a Spring service needs"
            + " ratis-kv.transactions.join=true";

    private static final String VERSION = "1";
    private static final Pattern HEADER = Pattern.compile(VERSION + ";(" + BranchName.GROUP_PATTERN + ");("
            + TransactionId.PATTERN + ");([0-9]{1,15});([0-9.]{1,100})");

    private static final Pattern BRANCH =
            Pattern.compile("(" + BranchName.NAME_PATTERN + "):(" + TransactionId.PATTERN + ")");

    private static final Pattern VOTE = Pattern.compile(VERSION + ";(" + TransactionId.PATTERN
            + ");([0-9.]{1,100});((?:" + BRANCH + ",?){0," + BRANCHES_MAX + "})");

    private final Context context;
    private final Set<String> open = new HashSet<>();
    private final List<BranchName> branches = new ArrayList<>();
    private int calls;
    private boolean isSealed;

    /**
     * The content of a header.
     *
     * @param call unique within the transaction; empty in the service that started it
     */
    record Context(String group, TransactionId id, long deadlineMillis, String call) {
        static Context parse(String header) {
            Matcher fields = HEADER.matcher(header);
            if (!fields.matches()) {
                throw new InvalidArgumentException("header", "'" + header + "' is not a transaction header");
            }
            return new Context(
                    fields.group(1),
                    TransactionId.parse(fields.group(2)),
                    Long.parseLong(fields.group(3)),
                    fields.group(4));
        }

        @Override
        public String toString() {
            return String.join(";", VERSION, group, id.toString(), String.valueOf(deadlineMillis), call);
        }
    }

    RemoteCalls(Context context) {
        this.context = context;
    }

    /**
     * Registers a new call and returns its header.
     *
     * @throws IllegalStateException if the block has ended, because the vote would be ignored
     */
    synchronized String begin() {
        if (isSealed) {
            throw new IllegalStateException("the block of transaction " + context.id()
                    + " has ended, so a further call cannot take part: wait for all responses inside the block");
        }
        String call = context.call().isEmpty() ? String.valueOf(++calls) : context.call() + "." + ++calls;
        open.add(call);
        return new Context(context.group(), context.id(), context.deadlineMillis(), call).toString();
    }

    /**
     * Records the vote of a call.
     *
     * @return why the transaction can no longer commit; null if it can
     */
    synchronized @Nullable String end(@Nullable String vote) {
        if (vote == null || vote.isEmpty()) {
            return "a response came without a vote" + MAY_HAVE_COMMITTED;
        }
        Matcher fields = VOTE.matcher(vote);
        if (!fields.matches() || !fields.group(1).equals(context.id().toString())) {
            return "'" + vote + "' is not a vote of this transaction";
        }
        if (!open.remove(fields.group(2))) {
            return "a call returned two votes: each header allows one vote";
        }
        Matcher prepared = BRANCH.matcher(fields.group(3));
        while (prepared.find()) {
            branches.add(new BranchName(
                    context.group(),
                    context.id(),
                    prepared.group(1),
                    TransactionId.parse(prepared.group(2)),
                    context.deadlineMillis()));
        }
        return null;
    }

    /** Rejects further calls, because the block has ended. */
    synchronized void seal() {
        isSealed = true;
    }

    /** Whether the vote of any call is still missing. */
    synchronized boolean isOpen() {
        return !open.isEmpty();
    }

    /** Returns the branches that other services have prepared, according to the votes so far. */
    synchronized List<BranchName> branches() {
        return List.copyOf(branches);
    }

    /** Returns the vote that a called service sends back. */
    static String vote(Context context, List<BranchName> branches) {
        return String.join(
                ";",
                VERSION,
                context.id().toString(),
                context.call(),
                String.join(
                        ",",
                        branches.stream()
                                .map(branch -> branch.database() + ":" + branch.number())
                                .toList()));
    }
}
