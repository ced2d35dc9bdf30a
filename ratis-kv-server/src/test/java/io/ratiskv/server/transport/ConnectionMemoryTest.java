package io.ratiskv.server.transport;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.epoll.Epoll;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Response;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Readers that take nothing: each may hold its part, and all together no more than there is. */
class ConnectionMemoryTest extends FrontEndStories {
    private static final FrontEndLimits LIMITS = TestMember.longTimeouts();
    private static final int READERS = 12;
    private static final int BUFFER_BYTES = 200 * 1024;
    private static final int SOCKET_BYTES = 32 * 1024;
    private static final int PAGES = 3;
    private static final int PAGE_BYTES = 500_000;

    @Test
    void responses_to_many_slow_readers_stay_within_the_buffer_budget_and_arrive_intact() throws Exception {
        ConnectionMemory memory = new ConnectionMemory(
                new ByteBudget(1 << 20),
                new ByteBudget(1 << 20),
                new ResponseBudget(Long.MAX_VALUE),
                new ByteBudget(BUFFER_BYTES));
        byte[] answer = new byte[300_000];
        for (int i = 0; i < answer.length; i++) {
            answer[i] = (byte) (i / 7);
        }
        List<Channel> channels = new ArrayList<>();
        List<Socket> readers = new ArrayList<>();
        try (NetLoops loops = new NetLoops(2);
                ServerSocket listening = new ServerSocket()) {
            listening.setReceiveBufferSize(SOCKET_BYTES);
            listening.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            for (int i = 0; i < READERS; i++) {
                Channel channel = connect(loops, listening);
                channels.add(channel);
                readers.add(listening.accept());
                ReplyWriter writer =
                        new ReplyWriter(channel, LIMITS, memory, () -> {}, FrontEndObserver.NONE, () -> "a client");
                channel.pipeline().addLast(new ChannelInboundHandlerAdapter() {
                    @Override
                    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
                        writer.drain();
                    }
                });
                writer.send(7, answer);
                writer.send(8, new byte[] {1, 2, 3});
            }
            long most = BUFFER_BYTES + READERS * (long) (ConnectionMemory.SLICE_BYTES + Frames.BEGINNING_BYTES_MAX);
            await().during(Duration.ofMillis(300))
                    .until(() -> unsentBytes(channels) > 0 && unsentBytes(channels) <= most);

            for (Socket reader : readers) {
                reader.setSoTimeout((int) TIMEOUT.toMillis());
                DataInputStream in = new DataInputStream(reader.getInputStream());
                assertThat(frame(in)).startsWith(Frames.REQUEST_ID_TAG, 7).endsWith(answer);
                assertThat(frame(in)).containsExactly(Frames.REQUEST_ID_TAG, 8, 1, 2, 3);
                reader.close();
            }
        }
        assertThat(memory.buffers().held()).isZero();
        assertThat(memory.answers().held()).isZero();
    }

    @Test
    void a_hundred_reading_clients_receive_all_responses_although_these_exceed_the_memory_budget() throws Exception {
        replace(holding(6 << 20, LIMITS.reply().stallMax()));
        member.state.become(1, PAGES, PAGE_BYTES);
        ExecutorService threads = Executors.newCachedThreadPool();
        List<RawClient> clients = new ArrayList<>();
        List<Future<Integer>> read = new ArrayList<>();
        try {
            for (int i = 0; i < 100; i++) {
                clients.add(new RawClient(member.frontEnd.address(), SOCKET_BYTES).greeted());
            }
            // Only now, because the member closes a client that does not read its responses for some seconds.
            for (RawClient client : clients) {
                client.send(range(2));
            }
            await().until(() -> member.frontEnd.memory().answers().isFull() || member.frontEnd.connections() < 100);
            assertThat(member.frontEnd.memory().answers().held()).isLessThan((6 << 20) + 4 * PAGE_BYTES);

            for (RawClient client : clients) {
                read.add(threads.submit(() -> pages(client)));
            }
            for (Future<Integer> pages : read) {
                assertThat(pages.get()).isEqualTo(PAGES);
            }
            assertThat(member.frontEnd.connections()).isEqualTo(100);
            assertThat(member.frontEnd.memory().answers().held()).isZero();
        } finally {
            threads.shutdownNow();
            for (RawClient client : clients) {
                client.close();
            }
        }
    }

    @Test
    void a_small_response_overtakes_a_large_one_that_waits_for_the_budget() throws IOException {
        ResponseBudget budget = member.frontEnd.memory().answers();
        int all = Math.toIntExact(budget.bytesMax());
        budget.hold(all);
        member.state.become(1, 1, all / 512);
        try (RawClient client = new RawClient(member.frontEnd.address()).greeted()) {
            client.send(range(2));
            await().until(budget::hasWaiting);
            member.state.become(1, 1, 10);
            Response small = client.ask(range(3));
            assertThat(small.hasRange()).isTrue();
            assertThat(small.getRequestId()).isEqualTo(3);

            budget.release(all);
            assertThat(client.receive().hasRange()).isTrue();
        }
    }

    @Test
    void a_key_in_memory_takes_its_turn_on_the_read_threads_while_an_earlier_read_waits_to_be_sent()
            throws IOException {
        ResponseBudget budget = member.frontEnd.memory().answers();
        int all = Math.toIntExact(budget.bytesMax());
        budget.hold(all);
        member.state.keepInMemory();
        member.state.become(1, 1, all / 512);
        AtomicReference<String> thread = new AtomicReference<>();
        member.state.beforeEachPage(() -> thread.set(Thread.currentThread().getName()));
        try (RawClient client = new RawClient(member.frontEnd.address()).greeted()) {
            client.send(range(2));
            await().until(budget::hasWaiting);
            member.state.become(1, 1, 10);
            client.ask(range(3));
            assertThat(thread.get()).startsWith("read-");

            budget.release(all);
            client.receive();
            client.ask(range(4));
            assertThat(thread.get()).startsWith("net-");
        }
    }

    @Test
    void a_watch_frame_counts_once_until_its_last_connection_has_released_it() {
        ConnectionMemory memory = ConnectionMemory.of(LIMITS);
        byte[] frame = new byte[1_000];
        List<ReplyWriter> writers = Stream.generate(() -> new ReplyWriter(
                        new EmbeddedChannel(), LIMITS, memory, () -> {}, FrontEndObserver.NONE, () -> "a client"))
                .limit(3)
                .toList();
        writers.forEach(writer -> writer.queue(1, frame, true));

        for (ReplyWriter writer : writers) {
            assertThat(memory.answers().held()).isEqualTo(frame.length);
            writer.close();
        }
        assertThat(memory.answers().held()).isZero();
    }

    @Test
    void a_commit_with_an_acknowledgement_needs_no_budget() {
        Request.Builder commit = Request.newBuilder();
        commit.getCommitBuilder().addWritesBuilder().getPutBuilder();
        assertThat(RequestMemory.bytesOf(commit.build(), 10_000)).isPositive();

        commit.getCommitBuilder().addWritesBuilder().getSettleBuilder();
        assertThat(RequestMemory.bytesOf(commit.build(), 10_000)).isZero();
    }

    @Test
    void an_exhausted_budget_for_requests_rejects_only_large_ones() throws IOException {
        ByteBudget budget = member.frontEnd.memory().requests();
        int all = Math.toIntExact(2 * budget.bytesMax());
        budget.hold(all);
        try (RawClient client = new RawClient(member.frontEnd.address()).greeted()) {
            assertThat(client.ask(RawClient.put(2, "k", 10_000)).getError().getCode())
                    .isEqualTo(ErrorCode.OVERLOADED);
            assertThat(client.ask(range(3)).hasRange()).isTrue();
            assertThat(budget.held()).isEqualTo(all);
        }
    }

    @Test
    void the_requests_of_one_connection_leave_a_share_for_a_large_request_of_another() {
        ByteBudget budget = new ByteBudget(80_000_000);
        RequestMemory heavy = new RequestMemory(budget);
        long admitted =
                IntStream.range(0, 1_000).filter(i -> heavy.reserve(1_000_000)).count();

        assertThat(admitted).isGreaterThan(64);
        assertThat(new RequestMemory(budget).reserve(1_500_000)).isTrue();
    }

    private static int pages(RawClient client) throws IOException {
        int pages = 1;
        while (client.receive().getContinues()) {
            pages++;
        }
        return pages;
    }

    @Test
    void when_responses_fill_the_memory_stalled_clients_are_closed_and_other_clients_are_served() throws IOException {
        replace(holding(6 << 20, Duration.ofMillis(400)));
        member.state.become(1, 1_000, PAGE_BYTES);
        RawClient reading = new RawClient(member.frontEnd.address(), SOCKET_BYTES).greeted();
        List<RawClient> stalled = new ArrayList<>();
        for (int i = 0; i < 12; i++) {
            stalled.add(new RawClient(member.frontEnd.address(), SOCKET_BYTES).greeted());
        }
        // Only now, so that the reading client does not stall while the others connect.
        reading.send(range(2));
        for (RawClient client : stalled) {
            client.send(range(2));
        }
        long end = System.nanoTime() + TIMEOUT.toNanos();
        while (member.frontEnd.connections() > stalled.size()) {
            assertThat(System.nanoTime() - end)
                    .as("time in which none was closed")
                    .isNegative();
            if (!reading.receive().getContinues()) {
                reading.send(range(2));
            }
        }
        assertThat(reading.receive().hasRange()).isTrue();
        reading.close();

        member.state.become(1, 1, 10);
        try (RawClient quick = new RawClient(member.frontEnd.address()).greeted()) {
            assertThat(quick.ask(range(2)).hasRange()).isTrue();
        }
        for (RawClient client : stalled) {
            client.close();
        }
    }

    @Test
    void on_linux_the_kernel_buffers_only_a_bounded_amount_for_a_stalled_reader() throws IOException {
        assumeTrue(Epoll.isAvailable());
        member.state.become(1, 1_000, 100_000);
        try (RawClient client = new RawClient(member.frontEnd.address(), SOCKET_BYTES).greeted()) {
            client.send(range(2));
            AtomicInteger pages = new AtomicInteger();
            await().during(Duration.ofMillis(300))
                    .until(() -> pages.getAndSet(member.state.pagesRead()) == member.state.pagesRead()
                            && member.reads.openStreams() == 1);
            long ahead = pages.get() * 100_000L - LIMITS.reply().bytesHigh();
            assertThat(ahead).isLessThan(800_000);
        }
    }

    private static FrontEndLimits holding(long bytes, Duration stallMax) {
        return new FrontEndLimits(
                LIMITS.request(),
                LIMITS.inFlightMax(),
                LIMITS.connectionsMax(),
                new FrontEndLimits.Memory(
                        LIMITS.memory().partialFrameBytesMax(),
                        LIMITS.memory().requestBytesMax(),
                        bytes,
                        LIMITS.memory().bufferBytesMax()),
                new FrontEndLimits.Reply(
                        LIMITS.reply().bytesHigh(),
                        LIMITS.reply().bytesLow(),
                        LIMITS.reply().bytesMax(),
                        stallMax),
                LIMITS.deadline(),
                LIMITS.timeouts(),
                LIMITS.retryAfter());
    }

    private static Channel connect(NetLoops loops, ServerSocket to) throws InterruptedException {
        return new Bootstrap()
                .group(loops.group())
                .channel(loops.channel())
                .option(ChannelOption.SO_SNDBUF, SOCKET_BYTES)
                .handler(new ChannelInboundHandlerAdapter())
                .connect(to.getLocalSocketAddress())
                .sync()
                .channel();
    }

    private static long unsentBytes(List<Channel> channels) {
        return channels.stream()
                .mapToLong(channel -> channel.unsafe().outboundBuffer().totalPendingWriteBytes())
                .sum();
    }

    private static byte[] frame(DataInputStream in) throws IOException {
        byte[] frame = new byte[in.readInt()];
        in.readFully(frame);
        return frame;
    }
}
