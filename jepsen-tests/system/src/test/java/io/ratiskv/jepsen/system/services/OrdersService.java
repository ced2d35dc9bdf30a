package io.ratiskv.jepsen.system.services;

import io.ratiskv.client.KvClient;
import io.ratiskv.client.Message;
import io.ratiskv.client.Range;
import io.ratiskv.client.Transaction;
import io.ratiskv.spring.KvHeader;
import io.ratiskv.spring.KvListener;
import io.ratiskv.spring.KvOutbox;
import io.ratiskv.spring.KvTemplate;
import io.ratiskv.spring.KvTransactionInterceptor;
import io.ratiskv.spring.KvTransactional;
import io.ratiskv.transactions.RolledBackException;
import io.ratiskv.transactions.Transactions;
import io.ratiskv.transactions.saga.Saga;
import io.ratiskv.transactions.saga.SagaPhaseException;
import io.ratiskv.transactions.saga.Sagas;
import java.util.stream.Collectors;
import org.slf4j.LoggerFactory;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Import;
import org.springframework.http.HttpStatus;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestClientException;

/** Takes orders, transfers money to the billing service, and sets the price. */
@RestController
@EnableAutoConfiguration
@Import({Peer.class, Inbox.class, Catalog.class, Reports.class, Checkout.class})
public class OrdersService {
    private final JdbcTemplate sql;
    private final KvClient db;
    private final KvTemplate kv;
    private final KvOutbox outbox;
    private final Transactions transactions;
    private final Sagas sagas;
    private final Saga<Long> checkout;
    private final Peer billing;
    private final RestClient http;

    OrdersService(
            JdbcTemplate sql,
            KvClient db,
            KvTemplate kv,
            KvOutbox outbox,
            Transactions transactions,
            Sagas sagas,
            Saga<Long> checkout,
            Peer billing,
            KvTransactionInterceptor propagation) {
        this.sql = sql;
        this.db = db;
        this.kv = kv;
        this.outbox = outbox;
        this.transactions = transactions;
        this.sagas = sagas;
        this.checkout = checkout;
        this.billing = billing;
        this.http = billing.client().requestInterceptor(propagation).build();
    }

    public static void main(String[] arguments) {
        SpringApplication.run(OrdersService.class, arguments);
    }

    @Transactional
    @PostMapping("/orders/{id}/{amount}")
    public void place(@PathVariable("id") int id, @PathVariable("amount") int amount) {
        sql.update("INSERT INTO orders VALUES (?, ?, 'placed', 0)", id, amount);
        send(id, "placed");
    }

    @Transactional
    @PostMapping("/approvals/{id}")
    public void approve(@PathVariable("id") int id) {
        if (sql.update("UPDATE orders SET approved = 1 WHERE id = ? AND approved = 0", id) == 1) {
            send(id, "approved");
        }
    }

    /** The outbox carries starts and signals, so that it repeats those that a restore of the store has lost. */
    private void send(int order, String event) {
        outbox.send(Message.to("checkouts")
                .group("order-" + order)
                .header("event", event)
                .body("" + order));
    }

    @KvListener(queue = "checkouts")
    public void advance(String order, @KvHeader("event") String event, Transaction tx) {
        if (event.equals("placed")) {
            sagas.start(tx, checkout, "order-" + order, Long.parseLong(order));
            return;
        }
        try {
            sagas.signal("order-" + order, "approved", "yes");
        } catch (SagaPhaseException e) {
            LoggerFactory.getLogger(OrdersService.class).info("the approval comes too late: {}", e.getMessage());
        }
    }

    /** Returns the ID of the global transaction. */
    @KvTransactional
    @PostMapping("/transfers/{id}/{amount}")
    public String transfer(@PathVariable("id") int id, @PathVariable("amount") int amount) {
        sql.update("INSERT INTO transfers VALUES (?, ?)", id, amount);
        sql.update("UPDATE wallets SET balance = balance - ? WHERE id = ?", amount, id % 10);
        http.post()
                .uri(billing.uri("/transfers/" + id + "/" + amount))
                .retrieve()
                .toBodilessEntity();
        kv.put("receipts/" + id, Integer.toString(id));
        return transactions.current().orElseThrow().id();
    }

    /** Either exception of a transfer means that nothing has committed. */
    @ExceptionHandler({RolledBackException.class, RestClientException.class})
    @ResponseStatus(HttpStatus.CONFLICT)
    public String rolledBack(Exception cause) {
        return cause.toString();
    }

    @GetMapping("/receipts")
    public String receipts() {
        return db.scan(Range.prefix("receipts/"))
                .map(entry -> entry.valueText())
                .collect(Collectors.joining(" "));
    }

    @PostMapping("/price/{value}")
    public void setPrice(@PathVariable("value") String value) {
        db.put("prices/apples", value);
    }
}
