package io.ratiskv.cli.bench.store;

import io.ratiskv.cli.bench.load.Target.Consumers;
import io.ratiskv.cli.bench.load.Target.MessageQueue;
import io.ratiskv.client.AsyncQueues;
import io.ratiskv.client.Consume;
import io.ratiskv.client.Delivery;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Message;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.Queues;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Flow;
import java.util.function.Consumer;

/** A temporary queue for one run, with consumers spread over the clients. Closing it deletes the queue. */
final class RatisKvQueue implements MessageQueue {
    private final Message empty;
    private final Queues queues;
    private final List<AsyncQueues> senders;
    private final Queue<Flow.Subscription> consuming = new ConcurrentLinkedQueue<>();

    private RatisKvQueue(List<KvClient> clients) {
        this.empty = Message.to("bench/" + UUID.randomUUID());
        this.queues = clients.get(0).queues();
        this.senders = clients.stream().map(client -> client.async().queues()).toList();
    }

    static CompletableFuture<MessageQueue> open(
            List<KvClient> clients, Consumers consumers, Consumer<byte[]> onSettled) {
        RatisKvQueue queue = new RatisKvQueue(clients);
        String name = queue.empty.queue();
        return queue.senders.get(0).define(QueueSpec.of(name)).thenApply(created -> {
            for (int i = 0; i < consumers.count(); i++) {
                clients.get(i % clients.size())
                        .queues()
                        .publisher(Consume.from(name).prefetch(consumers.prefetch()))
                        .subscribe(queue.new Settling(onSettled));
            }
            return queue;
        });
    }

    @Override
    public CompletableFuture<?> send(int lane, byte[] body) {
        return senders.get(lane % senders.size()).send(empty.body(body));
    }

    @Override
    public void close() {
        consuming.forEach(Flow.Subscription::cancel);
        String name = empty.queue();
        String dead = queues.find(name).orElseThrow().spec().deadLetterQueue();
        while (queues.purge(name) > 0) {
            // Each call deletes a part.
        }
        queues.delete(name);
        queues.delete(dead);
    }

    private final class Settling implements Flow.Subscriber<Delivery> {
        private final Consumer<byte[]> onSettled;

        Settling(Consumer<byte[]> onSettled) {
            this.onSettled = onSettled;
        }

        @Override
        public void onSubscribe(Flow.Subscription subscription) {
            consuming.add(subscription);
            subscription.request(Long.MAX_VALUE);
        }

        @Override
        public void onNext(Delivery delivery) {
            // The response is not awaited, because other stores send none. If the acknowledgement fails, the message is
            // redelivered.
            delivery.async().done();
            onSettled.accept(delivery.message().body().toArray());
        }

        @Override
        public void onError(Throwable ended) {
            // Its messages are never settled, which the run reports as operations without a response.
        }

        @Override
        public void onComplete() {}
    }
}
