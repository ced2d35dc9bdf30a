package io.ratiskv.jepsen.system.services;

import io.ratiskv.client.Codec;
import io.ratiskv.client.Message;
import io.ratiskv.client.recipes.TooLateException;
import io.ratiskv.spring.KvOutbox;
import io.ratiskv.transactions.saga.Saga;
import io.ratiskv.transactions.saga.StepRefusedException;
import java.time.Duration;
import java.util.Objects;
import org.springframework.context.annotation.Bean;
import org.springframework.http.MediaType;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.web.client.HttpClientErrorException;
import org.springframework.web.client.RestClient;

/** Defines the saga that reserves an order's money, awaits the customer's approval, pays, and announces the payment. */
final class Checkout {
    private final JdbcTemplate sql;
    private final Inbox inbox;
    private final KvOutbox outbox;
    private final Peer billing;
    private final RestClient http;

    Checkout(JdbcTemplate sql, Inbox inbox, KvOutbox outbox, Peer billing) {
        this.sql = sql;
        this.inbox = inbox;
        this.outbox = outbox;
        this.billing = billing;
        this.http = billing.client().build();
    }

    @Bean
    Saga<Long> checkoutSaga() {
        return Saga.named("checkout", 1, Codec.LONG)
                .step("reserve", s -> inbox.once(s.key(), () -> book(s.input(), "reserved", -amount(s.input()))))
                .undo(s -> {
                    inbox.undo(s.key(), () -> book(s.input(), "cancelled", amount(s.input())));
                    sql.update("UPDATE orders SET state = 'cancelled' WHERE id = ? AND state = 'placed'", s.input());
                })
                .signal("approved", Duration.ofSeconds(30))
                .pivot("pay", s -> call("/charge/", s.input(), s.key()))
                .undo(s -> call("/refund/", s.input(), s.key()))
                .step("announce", s -> inbox.once(s.key(), () -> announce(s.input())))
                .build();
    }

    private void book(long order, String state, int change) {
        sql.update("UPDATE orders SET state = ? WHERE id = ?", state, order);
        sql.update("UPDATE wallets SET balance = balance + ? WHERE id = ?", change, order % 10);
    }

    private void announce(long order) {
        sql.update("UPDATE orders SET state = 'paid' WHERE id = ?", order);
        outbox.send(Message.toTopic("events").routingKey("order.paid").body(Long.toString(order)));
    }

    private void call(String action, long order, String key) {
        try {
            http.post()
                    .uri(billing.uri(action + order + "/" + amount(order)))
                    .contentType(MediaType.TEXT_PLAIN)
                    .body(key)
                    .retrieve()
                    .toBodilessEntity();
        } catch (HttpClientErrorException e) {
            throw switch (e.getStatusCode().value()) {
                case 402 -> new StepRefusedException("the payment is declined");
                case 410 -> new TooLateException(key);
                default -> e;
            };
        }
    }

    private int amount(long order) {
        return Objects.requireNonNull(
                sql.queryForObject("SELECT amount FROM orders WHERE id = ?", Integer.class, order));
    }
}
