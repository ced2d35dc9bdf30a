package io.ratiskv.jepsen.system;

import io.ratiskv.jepsen.system.Service.Response;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** Puts a light, steady load on the services, and records what they report. Each activity makes one call at a time. */
final class Customers implements AutoCloseable {
    /** Keeps the processor time of a run low; each write costs a pass of a table set. */
    private static final Duration PAUSE = Duration.ofSeconds(4);

    private static final Duration APPROVAL_DELAY = Duration.ofSeconds(2);

    /** A call that has ended. Without the status 200, or 409 for a transfer, its outcome is unknown. */
    record Call(int amount, Response response, Instant started, Instant ended) {}

    /** When the latest successful call of an activity began, and the response to its latest call. */
    record Progress(Instant succeeded, Response latest) {}

    final Map<Integer, Call> orders = new ConcurrentSkipListMap<>();
    final Map<Integer, Call> transfers = new ConcurrentSkipListMap<>();
    final Map<String, Progress> progress = new ConcurrentHashMap<>();

    /** The results that were wrong when they were returned, until {@link Books} reports them. */
    final Queue<String> wrongResults = new ConcurrentLinkedQueue<>();

    private final Service ordersService;
    private final Service billingService;
    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(6);
    private final Random random = new Random();
    private final Queue<Integer> unapproved = new ConcurrentLinkedQueue<>();

    /** Is odd during a restore. */
    private final AtomicInteger restores = new AtomicInteger();

    private final Set<String> unknownPrices = new HashSet<>();
    private int price;
    private int restoresAtPrice = -1;

    Customers(Service ordersService, Service billingService) {
        this.ordersService = ordersService;
        this.billingService = billingService;
    }

    void start(List<Schema> schemas) {
        repeat("ordering", this::order);
        repeat("approving", this::approve);
        repeat("transferring", () -> call(transfers, "/transfers/"));
        repeat("pricing", this::reprice);
        for (Schema schema : schemas) {
            repeat("reading the writes of " + schema.source.name(), () -> {
                Schema.Write write = schema.write(random);
                write.staleRead().ifPresent(evidence -> wrongResults.add(Books.READ_YOUR_WRITES + ": " + evidence));
                return write.response();
            });
        }
    }

    /** Makes no further calls until {@link #resume}, and expects the store to lose keys meanwhile. */
    void suspend() {
        restores.updateAndGet(count -> count | 1);
    }

    void resume() {
        restores.updateAndGet(count -> count + count % 2);
    }

    private void repeat(String activity, Supplier<Response> step) {
        progress.put(activity, new Progress(Instant.MIN, new Response(0, "no call has ended")));
        Runnable once = () -> {
            if (restores.get() % 2 == 1) {
                return;
            }
            Instant started = Instant.now();
            try {
                Response response = step.get();
                progress.computeIfPresent(
                        activity, (name, old) -> new Progress(response.isOk() ? started : old.succeeded(), response));
            } catch (RuntimeException e) {
                wrongResults.add("the load failed while " + activity + ": " + e);
            }
        };
        threads.scheduleWithFixedDelay(once, 0, PAUSE.toMillis(), TimeUnit.MILLISECONDS);
    }

    private Response call(Map<Integer, Call> calls, String path) {
        int id = calls.size() + 1;
        int amount = 1 + random.nextInt(100);
        Instant started = Instant.now();
        Response response = ordersService.post(path + id + "/" + amount);
        calls.put(id, new Call(amount, response, started, Instant.now()));
        return response;
    }

    private Response order() {
        Response response = call(orders, "/orders/");
        unapproved.add(orders.size());
        return response;
    }

    /** Approves each order after a while, and repeats that until the service confirms it. */
    private Response approve() {
        Instant due = Instant.now().minus(APPROVAL_DELAY);
        Response response = new Response(200, "");
        for (int id : List.copyOf(unapproved)) {
            Call order = orders.get(id);
            if (response.isOk() && order != null && order.ended().isBefore(due)) {
                response = ordersService.post("/approvals/" + id);
                if (response.isOk()) {
                    unapproved.remove(id);
                }
            }
        }
        return response;
    }

    /** Reads the price of the previous round, which is older than the cache's {@code maxAge}, and sets the next. */
    private Response reprice() {
        Response cached = billingService.get("/price");
        if (cached.isOk()
                && restoresAtPrice == restores.get()
                && !cached.body().equals(Integer.toString(price))
                && !unknownPrices.contains(cached.body())) {
            wrongResults.add("the near cache follows the store: it returned " + cached.body() + " more than "
                    + PAUSE.toMillis() + " ms after the store had acknowledged " + price);
        }
        int before = restores.get();
        Response written = ordersService.post("/price/" + ++price);
        restoresAtPrice = written.isOk() ? before : -1;
        if (!written.isOk()) {
            unknownPrices.add(Integer.toString(price));
        }
        return cached.isOk() ? written : cached;
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
