package io.ratiskv.client;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The examples of docs/develop/client.md. */
final class ClientGuide {
    private ClientGuide() {}

    static KvClient open() {
        KvClient db = KvClient.builder()
                .endpoints("kv-1:7100", "kv-2:7100", "kv-3:7100")
                .name("shop")
                .deadline(Duration.ofSeconds(3))
                .build();
        return db;
    }

    static KvClient openSecured() {
        KvClient secured = KvClient.builder()
                .endpoints("kv-1:7100", "kv-2:7100", "kv-3:7100")
                .certificates(Path.of("/etc/shop/kv"))
                .build();
        return secured;
    }

    static void readAndWrite(KvClient db) {
        db.put("stock/apples", "10");
        String apples = db.get("stock/apples").orElseThrow().valueText();
        db.scan(Range.prefix("stock/")).forEach(entry -> System.out.println(entry.keyText()));
        db.delete("stock/apples");
        System.out.println(apples);
    }

    static void consistency(KvClient db) {
        long revision = db.put("orders/7", "paid").revision();
        Kv local = db.withConsistency(Consistency.LOCAL).withMinRevision(revision);
        String order = local.get("orders/7").orElseThrow().valueText();
        System.out.println(order);
    }

    static void transactions(KvClient db) {
        TxnResult sale = db.txn(Txn.when(Compare.value("stock/pears").equalTo("3"))
                .then(Put.of("stock/pears", "2"), Put.of("orders/8", "one pear"))
                .otherwise(Range.key("stock/pears")));
        System.out.println(sale.succeeded());
        int left = db.transact(tx -> {
            int stock = Integer.parseInt(tx.get("stock/pears").orElseThrow().valueText());
            tx.put("stock/pears", Integer.toString(stock - 1));
            return stock - 1;
        });
        System.out.println(left);
        Map<String, KeyValue> fruit = db.getAll(List.of("stock/pears", "stock/plums"));
        db.transactWithoutResult(tx -> {
            CompletableFuture<Optional<KeyValue>> pears = tx.getAsync("stock/pears");
            CompletableFuture<RangeResult> orders = tx.rangeAsync(Range.prefix("orders/"));
            int open = orders.join().entries().size();
            tx.put("report", open + " orders, " + pears.join().orElseThrow().valueText() + " pears");
        });
        System.out.println(fruit);
    }

    static void outcomes(KvClient db) {
        try {
            db.put("orders/9", "one plum");
        } catch (OutcomeUnknownException e) {
            Resolution resolution = db.resolve(e.id());
            if (resolution.outcome() == Outcome.NOT_APPLIED) {
                db.put("orders/9", "one plum");
            }
        }
    }

    static Optional<String> page(KvClient db, String cursor) {
        Range newest = Range.prefix("orders/").descending().limit(10).afterCursor(cursor);
        RangeResult page = db.range(newest);
        Optional<String> nextCursor = newest.cursorAfter(page);
        return nextCursor;
    }

    static void expiry(KvClient db) {
        db.put(Put.of("sessions/7", "ann").withTtl(Duration.ofMinutes(30)));
    }

    static long counters(KvClient db) {
        long visits = db.add("visits/today", 1).value();
        db.transactWithoutResult(tx -> {
            tx.add(Add.of("stock/plums", -1).atLeast(0));
            tx.put("orders/10", "one plum");
        });
        return visits;
    }

    static long types(KvClient db) {
        TypedKv<String, Long> numbers = db.view(Codec.TEXT, Codec.DECIMAL);
        TypedKv<String, Long> prices = numbers.withPrefix("prices/");
        prices.put("pears", 40L);
        long raised = prices.update("pears", price -> price * 2).orElseThrow();
        TypedKv<String, Long> offers = numbers.withPrefix("offers/").withTtl(Duration.ofDays(1));
        db.transactWithoutResult(tx -> {
            offers.in(tx).deleteRange(KeyRange.all());
            offers.in(tx).put("pears", prices.in(tx).get("pears").orElseThrow() / 2);
        });
        return raised;
    }

    static CompletableFuture<String> async(KvClient db) {
        CompletableFuture<String> greeting = db.async()
                .put("greeting", "hello")
                .thenCompose(done -> db.async().get("greeting"))
                .thenApply(found -> found.orElseThrow().valueText());
        return greeting;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the transaction has waited for it
    static void chain(KvClient db, CompletableFuture<Long> exchangeRate) {
        db.transact(tx -> tx.getAsync("prices/pears")
                .thenCombine(exchangeRate, (price, rate) -> price.orElseThrow().valueText() + " at " + rate)
                .thenAccept(offer -> tx.put("offers/pears", offer)));
    }
}
