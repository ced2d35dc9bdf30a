package io.ratiskv.sync.internal.sql;

import java.util.SortedMap;

/** Builds the condition that selects rows by both {@code id}, which is the primary key, and {@code created_us}. */
public final class RowPairs {
    private RowPairs() {}

    /**
     * Returns the most pairs for one statement. MariaDB turns a list of 1,000 values into a subquery, and the time for
     * a CASE grows quadratically.
     */
    public static int statementMax(Dialect dialect) {
        return dialect instanceof PostgresDialect ? 5_000 : 500;
    }

    /** @param createdById not empty */
    public static String condition(Dialect dialect, SortedMap<Long, Long> createdById) {
        String ids = list(createdById.keySet());
        if (dialect instanceof PostgresDialect) {
            // The driver and the server each parse an array as one token, and width_bucket is a binary search. A list
            // of pairs would be planned as one index scan for each, and a join can become a quadratic nested loop.
            return "id = ANY (" + array(ids) + ") AND created_us = (" + array(list(createdById.values()))
                    + ")[width_bucket(CAST(id AS BIGINT), " + array(ids) + ")]";
        }
        StringBuilder condition = new StringBuilder("id IN (" + ids + ") AND created_us = CASE id");
        createdById.forEach((id, created) ->
                condition.append(" WHEN ").append(id).append(" THEN ").append(created));
        return condition.append(" END").toString();
    }

    private static String list(Iterable<Long> numbers) {
        StringBuilder list = new StringBuilder();
        for (long number : numbers) {
            list.append(list.isEmpty() ? "" : ",").append(number);
        }
        return list.toString();
    }

    private static String array(String numbers) {
        return "CAST('{" + numbers + "}' AS BIGINT[])";
    }
}
