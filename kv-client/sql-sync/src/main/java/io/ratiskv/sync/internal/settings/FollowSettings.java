package io.ratiskv.sync.internal.settings;

import java.util.List;
import javax.sql.DataSource;

/**
 * The settings of the follower of a prefix or a queue.
 *
 * @param prefix empty if the job follows a queue
 * @param queue empty if the job follows a prefix
 * @param columns empty for all columns
 * @param key the order of the primary key's columns in the keys; empty for their order in the table
 * @param ignored names fields, whereas the other lists name columns
 */
public record FollowSettings(
        String name,
        DataSource pool,
        TableRef table,
        String prefix,
        String queue,
        List<String> columns,
        List<String> key,
        List<String> optional,
        List<String> ignored,
        List<String> base64,
        boolean comparesContinuously,
        boolean createsTables)
        implements JobSettings {}
