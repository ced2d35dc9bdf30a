package io.ratiskv.jepsen.peers.tpcc;

import io.ratiskv.client.KvException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Calls a shop with the mix of TPC-C and without think time. Each thread is a terminal of one warehouse. */
final class Terminals {
    enum Kind {
        NEW_ORDER(45),
        PAYMENT(43),
        ORDER_STATUS(4),
        DELIVERY(4),
        STOCK_LEVEL(4);

        private final int percent;

        Kind(int percent) {
            this.percent = percent;
        }
    }

    /** A finished call. It is late if it ended after the measurement. */
    record Call(Kind kind, long nanos, CallCost cost, boolean late, Optional<String> failure) {}

    private static final List<Kind> MIX = Stream.of(Kind.values())
            .flatMap(kind -> Collections.nCopies(kind.percent, kind).stream())
            .toList();

    private final Shop shop;
    private final Population.Size size;
    private final AtomicLong seeds = new AtomicLong();
    private final AtomicLong acknowledged = new AtomicLong();
    private final AtomicLong failed = new AtomicLong();

    Terminals(Shop shop, Population.Size size) {
        this.shop = shop;
        this.size = size;
    }

    /** Starts calls for this long, and returns them when all have ended. */
    List<Call> run(int threads, Duration duration) throws InterruptedException, ExecutionException, TimeoutException {
        long endNanos = System.nanoTime() + duration.toNanos();
        ExecutorService pool = Executors.newFixedThreadPool(threads);
        try {
            List<Future<List<Call>>> terminals = IntStream.range(0, threads)
                    .mapToObj(terminal -> pool.submit(() -> callUntil(terminal, endNanos)))
                    .toList();
            Duration timeout = duration.plus(Shop.DEADLINE.multipliedBy(6));
            List<Call> calls = new ArrayList<>();
            for (Future<List<Call>> terminal : terminals) {
                calls.addAll(terminal.get(timeout.toMillis(), TimeUnit.MILLISECONDS));
            }
            return calls;
        } finally {
            pool.shutdownNow();
        }
    }

    /** The orders and payments that the shop has acknowledged in all runs. */
    long acknowledged() {
        return acknowledged.get();
    }

    /** The calls that have failed in all runs. */
    long failed() {
        return failed.get();
    }

    private List<Call> callUntil(int terminal, long endNanos) {
        Population inputs = new Population(size, seeds.incrementAndGet());
        List<Call> calls = new ArrayList<>();
        boolean late = false;
        while (!late) {
            Kind kind = MIX.get(inputs.uniform(0, MIX.size() - 1));
            CallCost cost = CallCost.begin();
            Optional<String> failure = Optional.empty();
            long start = System.nanoTime();
            try {
                call(kind, terminal, inputs);
            } catch (KvException | CompletionException | SQLException e) {
                failed.incrementAndGet();
                failure = Optional.of(e.toString());
            }
            long now = System.nanoTime();
            late = now - endNanos >= 0;
            calls.add(new Call(kind, now - start, cost, late, failure));
        }
        return calls;
    }

    /** Makes one call, and returns its result. */
    long call(Kind kind, int terminal, Population inputs) throws SQLException {
        int w = terminal % size.warehouses() + 1;
        int d = inputs.district();
        return switch (kind) {
            case NEW_ORDER -> {
                OptionalLong total = shop.newOrder(w, d, inputs.customer(), inputs.orderedItems(w));
                acknowledged.addAndGet(total.isPresent() ? 1 : 0);
                yield total.orElse(0);
            }
            case PAYMENT -> {
                long balance = shop.payment(w, d, inputs.payerAt(w, d), inputs.uniform(100, 500_000));
                acknowledged.incrementAndGet();
                yield balance;
            }
            case ORDER_STATUS -> shop.orderStatus(inputs.customerOf(w, d));
            case DELIVERY -> shop.delivery(w, inputs.uniform(1, 10));
            case STOCK_LEVEL -> {
                int ownDistrict = (terminal / size.warehouses()) % Population.DISTRICTS + 1;
                yield shop.stockLevel(w, ownDistrict, inputs.uniform(10, 20));
            }
        };
    }
}
