package io.ratiskv.jepsen.system.services;

import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.ReceivedMessage;
import io.ratiskv.client.cache.NearCache;
import io.ratiskv.client.recipes.TooLateException;
import io.ratiskv.spring.KvListener;
import io.ratiskv.spring.KvTransactional;
import jakarta.annotation.PreDestroy;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Import;
import org.springframework.http.HttpStatus;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;

/** Receives transfers and payments, ships the paid orders, and serves the price from a near cache. */
@RestController
@EnableAutoConfiguration
@Import({Peer.class, Inbox.class, Catalog.class, Reports.class})
public class BillingService {
    private static final int PAYMENT_MAX = 85;

    private final JdbcTemplate sql;
    private final Inbox inbox;
    private final NearCache prices;

    BillingService(JdbcTemplate sql, Inbox inbox, KvClient db) {
        this.sql = sql;
        this.inbox = inbox;
        this.prices = NearCache.of(db, KeyRange.prefix("prices/")).build();
    }

    public static void main(String[] arguments) {
        SpringApplication.run(BillingService.class, arguments);
    }

    @KvTransactional
    @PostMapping("/transfers/{id}/{amount}")
    public void credit(@PathVariable("id") int id, @PathVariable("amount") int amount) {
        sql.update("INSERT INTO transfers VALUES (?, ?)", id, amount);
        add(id, amount);
    }

    @PostMapping("/charge/{order}/{amount}")
    public void charge(@PathVariable("order") int order, @PathVariable("amount") int amount, @RequestBody String key) {
        inbox.once(key, () -> {
            if (amount > PAYMENT_MAX) {
                throw new ResponseStatusException(HttpStatus.PAYMENT_REQUIRED);
            }
            pay(order, amount);
        });
    }

    @PostMapping("/refund/{order}/{amount}")
    public void refund(@PathVariable("order") int order, @PathVariable("amount") int amount, @RequestBody String key) {
        inbox.undo(key, () -> pay(order, -amount));
    }

    @ExceptionHandler(TooLateException.class)
    @ResponseStatus(HttpStatus.GONE)
    public void tooLate() {}

    @KvListener(queue = "shipments")
    public void ship(ReceivedMessage paid) {
        inbox.receive(
                paid,
                () -> sql.update("INSERT INTO shipments (order_id) VALUES (?)", Integer.parseInt(paid.bodyText())));
    }

    @GetMapping("/price")
    public String price() {
        return prices.get("prices/apples").entry().map(KeyValue::valueText).orElse("none");
    }

    @PreDestroy
    public void close() {
        prices.close();
    }

    private void pay(int order, int amount) {
        sql.update("INSERT INTO payments (order_id, amount) VALUES (?, ?)", order, amount);
        add(order, amount);
    }

    private void add(int id, int amount) {
        sql.update("UPDATE accounts SET balance = balance + ? WHERE id = ?", amount, id % 10);
    }
}
