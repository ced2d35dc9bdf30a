package io.ratiskv.transactions.saga;

import io.ratiskv.client.Codec;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Message;
import java.time.Duration;

/** The examples of docs/develop/sagas.md. */
final class SagasGuide {
    private SagasGuide() {}

    /** What a shop sells. */
    record Order(String id, String item) {
        static final Codec<Order> CODEC = new Codec<>() {
            @Override
            public byte[] encode(Order order) {
                return TEXT.encode(order.id + " " + order.item);
            }

            @Override
            public Order decode(byte[] bytes) {
                String[] words = TEXT.decode(bytes).split(" ", 2);
                return new Order(words[0], words[1]);
            }
        };
    }

    interface Stock {
        void take(String key, String item);

        void giveBack(String key);
    }

    interface Bank {
        String charge(String key, String order);

        void cancel(String key);
    }

    interface Shop {
        void ship(String key, String receipt);
    }

    static void story(KvClient db, Stock stock, Bank bank, Shop shop, Order order) throws InterruptedException {
        Saga<Order> buy = Saga.named("buy", 1, Order.CODEC)
                .step("stock", s -> stock.take(s.key(), s.input().item()))
                .undo(s -> stock.giveBack(s.key()))
                .pivot("pay", s -> s.reply(bank.charge(s.key(), s.input().id())))
                .undo(s -> bank.cancel(s.key()))
                .step("ship", s -> shop.ship(s.key(), s.answer("pay")))
                .build();

        Sagas sagas = Sagas.of(db);
        sagas.run(buy); // in every process that should run this saga

        SagaStatus end = sagas.start(buy, order.id(), order).await(Duration.ofSeconds(5));
        if (end.phase() == SagaStatus.Phase.UNDONE) {
            System.out.println("not bought: " + end.reason());
        }
    }

    interface Travel {
        void book(String key);

        void cancel(String key);
    }

    static Saga<String> more(Travel flights, Travel hotels) {
        Saga<String> trip = Saga.named("trip", 1, Codec.TEXT)
                .step("flight", s -> flights.book(s.key()))
                .undo(s -> flights.cancel(s.key()))
                .and("hotel", s -> hotels.book(s.key())) // at the same time as the flight
                .undo(s -> hotels.cancel(s.key()))
                .within(Duration.ofMinutes(1))
                .attemptTimeout(Duration.ofSeconds(10))
                .signal("approved", Duration.ofDays(2)) // sagas.signal(id, "approved", "Ann")
                .step(
                        "note",
                        s -> s.write(tx -> {
                            tx.put("trips/" + s.id(), "approved by " + s.answer("approved"));
                            tx.send(Message.to("mails").body(s.id()));
                        }))
                .harmless()
                .build();
        return trip;
    }

    static void together(KvClient db, Sagas sagas, Saga<Order> buy, Order order) {
        db.transact(tx -> {
            tx.put("orders/" + order.id(), order.item());
            return sagas.start(tx, buy, order.id(), order);
        });
    }

    interface Account {
        void hold(String key, String amount);

        void confirm(String key);

        void cancel(String key);
    }

    static Saga<String> tcc(Account from, Account to) {
        Saga<String> transfer = Tcc.named("transfer", 1, Codec.TEXT)
                .participant(
                        "from",
                        s -> from.hold(s.key(), s.input()),
                        s -> from.confirm(s.key()),
                        s -> from.cancel(s.key()))
                .participant("to", s -> to.hold(s.key(), s.input()), s -> to.confirm(s.key()), s -> to.cancel(s.key()))
                .build();
        return transfer;
    }
}
