package io.ratiskv.jepsen.system.services;

import io.ratiskv.client.ReceivedMessage;
import io.ratiskv.client.recipes.JdbcInbox;
import java.sql.Connection;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;

/** Runs the work of a message, a saga step or its undo once, in a local transaction. */
class Inbox {
    private final JdbcInbox inbox = JdbcInbox.inTable("inbox");
    private final JdbcTemplate sql;

    Inbox(JdbcTemplate sql) {
        this.sql = sql;
    }

    @Transactional
    public void receive(ReceivedMessage message, Runnable work) {
        if (Boolean.TRUE.equals(sql.execute((Connection connection) -> inbox.receive(connection, message)))) {
            work.run();
        }
    }

    @Transactional
    public void once(String key, Runnable work) {
        sql.execute((ConnectionCallback<Boolean>) connection -> {
            inbox.once(connection, key, (JdbcInbox.Work) work::run);
            return true;
        });
    }

    @Transactional
    public void undo(String key, Runnable work) {
        sql.execute((Connection connection) -> inbox.undo(connection, key, work::run));
    }
}
