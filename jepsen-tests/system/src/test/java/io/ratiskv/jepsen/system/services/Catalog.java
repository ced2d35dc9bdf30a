package io.ratiskv.jepsen.system.services;

import io.ratiskv.spring.KvPositionInterceptor;
import io.ratiskv.spring.KvPositions;
import io.ratiskv.spring.KvReadYourWrites;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/**
 * Changes a row of this service's tables, and returns what the other service then reads in its copy. Requests name the
 * table and the column, so that migrations need no new code.
 */
@RestController
class Catalog {
    private static final String CELL = "/{table:[a-z0-9_]+}/{column:[a-z0-9_]+}/{id}";

    private final JdbcTemplate sql;
    private final Peer peer;
    private final RestClient http;

    Catalog(JdbcTemplate sql, Peer peer, KvPositions positions) {
        this.sql = sql;
        this.peer = peer;
        this.http = peer.client()
                .requestInterceptor(new KvPositionInterceptor(positions))
                .build();
    }

    /** The value 0 deletes the row. */
    @PostMapping("/catalog" + CELL + "/{value}")
    public @Nullable String write(
            @PathVariable("table") String table,
            @PathVariable("column") String column,
            @PathVariable("id") int id,
            @PathVariable("value") int value) {
        if (value == 0) {
            sql.update("DELETE FROM " + table + " WHERE id = " + id);
        } else if (sql.update("UPDATE " + table + " SET " + column + " = " + value + " WHERE id = " + id) == 0) {
            sql.update("INSERT INTO " + table + " (id, " + column + ") VALUES (" + id + ", " + value + ")");
        }
        return http.get()
                .uri(peer.uri("/mirror/" + table + "/" + column + "/" + id))
                .retrieve()
                .body(String.class);
    }

    @GetMapping("/mirror" + CELL)
    @KvReadYourWrites(timeout = "10s")
    public String read(
            @PathVariable("table") String table, @PathVariable("column") String column, @PathVariable("id") int id) {
        return sql.queryForList("SELECT " + column + " FROM mirror." + table + " WHERE id = " + id, String.class)
                .toString();
    }
}
