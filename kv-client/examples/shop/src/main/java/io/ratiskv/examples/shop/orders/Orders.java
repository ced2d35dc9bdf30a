package io.ratiskv.examples.shop.orders;

import io.ratiskv.client.KvClient;
import io.ratiskv.client.Message;
import io.ratiskv.examples.shop.Order;
import io.ratiskv.spring.KvChange;
import io.ratiskv.spring.KvListener;
import io.ratiskv.spring.KvTemplate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.stereotype.Service;

/** Orders and stock change together, and the shipping service gets its message in the same commit. */
@Service
public class Orders {
    private static final Logger LOG = LoggerFactory.getLogger(Orders.class);

    private final KvClient db;
    private final KvTemplate kv;

    Orders(KvClient db, KvTemplate kv) {
        this.db = db;
        this.kv = kv;
    }

    /**
     * Places an order. Idempotent across all instances: each id identifies one order.
     *
     * @throws SoldOutException if the item is out of stock
     */
    public void place(String id, String item) {
        db.transact(tx -> {
            KvTemplate shop = kv.in(tx);
            if (shop.get("orders/" + id, Order.class).isPresent()) {
                return false;
            }
            int left = shop.get("stock/" + item, Integer.class).orElse(0);
            if (left == 0) {
                throw new SoldOutException(item);
            }
            Order order = new Order(id, item, "placed");
            shop.put("stock/" + item, left - 1);
            shop.put("orders/" + id, order);
            shop.send(Message.to("shipments").group(item), order);
            return true;
        });
    }

    public String state(String id) {
        return kv.get("orders/" + id, Order.class).map(Order::state).orElse("unknown");
    }

    /** Receives the changes of both services. */
    @KvListener(watch = "orders/")
    void changed(KvChange<Order> change) {
        LOG.info("{} is {}", change.key(), change.value().map(Order::state).orElse("deleted"));
    }
}
