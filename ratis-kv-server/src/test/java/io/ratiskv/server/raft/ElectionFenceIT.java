package io.ratiskv.server.raft;

import static io.ratiskv.server.raft.ScriptedGroup.NO_ELECTIONS;
import static io.ratiskv.server.raft.ScriptedGroup.entry;
import static io.ratiskv.server.raft.ScriptedGroup.eventually;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.joran.spi.JoranException;
import ch.qos.logback.core.read.ListAppender;
import ch.qos.logback.core.spi.FilterReply;
import java.io.IOException;
import java.lang.reflect.Field;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc.RaftServerProtocolServiceImplBase;
import org.apache.ratis.server.impl.RatisMessages;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorageImpl;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.server.storage.RaftStorageMetadataFile;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Requests of other members arrive while n1 stands for election. n2 grants a vote when the test says so. */
class ElectionFenceIT {
    private static final String APPEND_RECEIVED = "RaftServerImpl.appendEntries";
    private static final String APPENDS_FIRST_ENTRY = "LeaderState.placeholder";

    /** No log contains it. Ratis refuses a heartbeat that follows it without waiting for the election to end. */
    private static final TermIndex UNKNOWN_ENTRY = TermIndex.valueOf(1, 100);

    /** Each grants one requested vote or pre-vote. */
    private final BlockingQueue<Runnable> requestedVotes = new LinkedBlockingQueue<>();

    private final CountDownLatch diskResumes = new CountDownLatch(1);
    private final List<Long> storedTerms = new CopyOnWriteArrayList<>();
    private volatile boolean grantsPreVotes;
    private ScriptedGroup group;
    private Server n2;

    @BeforeEach
    void start(@TempDir Path root) throws IOException {
        group = new ScriptedGroup(root);
        n2 = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), group.port("n2")))
                .addService(new Voter())
                .build()
                .start();
    }

    @AfterEach
    void stop() throws Exception {
        CodeInjectionForTesting.remove(APPEND_RECEIVED);
        CodeInjectionForTesting.remove(APPENDS_FIRST_ENTRY);
        diskResumes.countDown();
        n2.shutdownNow();
        group.close();
        assertThat(group.faults).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"heartbeat", "vote"})
    void an_election_with_a_slow_write_does_not_overwrite_a_later_term(String request) throws Exception {
        Thread election = electionStalledInItsWrite();
        long later = group.term() + 5;
        FutureTask<?> handled = new FutureTask<>(() -> request.equals("vote")
                ? group.grantsVote("n3", later, UNKNOWN_ENTRY)
                : group.append(later, UNKNOWN_ENTRY, -1));
        new Thread(handled).start();
        eventually().until(() -> storedTerms.contains(later));

        diskResumes.countDown();

        handled.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        eventually().until(() -> !election.isAlive());
        assertThat(storedTerms).isSorted();
    }

    @Test
    void an_election_with_a_slow_write_does_not_outlive_the_arrival_of_the_leader_of_its_term() throws Exception {
        Thread election = electionStalledInItsWrite();

        group.n1().appendEntriesAsync(group.appendRequest(group.term(), UNKNOWN_ENTRY, -1));

        assertThat(election.isAlive()).isFalse();
    }

    @Test
    void a_candidate_that_writes_its_vote_refuses_a_pre_vote_without_naming_the_new_term() throws Exception {
        electionStalledInItsWrite();
        long earlier = group.term() - 1;

        RequestVoteReplyProto reply = group.n1()
                .requestVote(group.voteRequest("n3", earlier, UNKNOWN_ENTRY)
                        .setPreVote(true)
                        .build());

        assertThat(reply.getServerReply().getSuccess()).isFalse();
        assertThat(reply.getTerm()).isEqualTo(earlier);
    }

    @Test
    void after_a_slow_vote_pre_votes_are_refused_until_its_winner_has_had_time_to_lead() throws Exception {
        group.start();
        RaftStorageMetadataFile real = group.division().getRaftStorage().getMetadataFile();
        replaceTermFile(new RaftStorageMetadataFile() {
            @Override
            public RaftStorageMetadata getMetadata() throws IOException {
                return real.getMetadata();
            }

            @Override
            public void persist(RaftStorageMetadata metadata) throws IOException {
                new CompletableFuture<Void>()
                        .completeOnTimeout(null, 1_500, TimeUnit.MILLISECONDS)
                        .join();
                real.persist(metadata);
            }
        });
        RequestVoteRequestProto.Builder loser =
                group.voteRequest("n3", 1, UNKNOWN_ENTRY).setPreVote(true);

        assertThat(group.grantsVote("n2", 1, UNKNOWN_ENTRY)).isTrue();

        assertThat(group.grants(loser)).isFalse();
        eventually().until(() -> group.grants(loser));
    }

    @Test
    void the_term_does_not_change_between_the_last_vote_and_the_takeover() throws Exception {
        Runnable grant = stand();
        Thread election = electionThread();
        CompletableFuture<Boolean> leadsInterrupted = new CompletableFuture<>();
        CodeInjectionForTesting.put(
                APPENDS_FIRST_ENTRY, (member, other, arguments) -> leadsInterrupted.complete(election.isInterrupted()));
        synchronized (group.division()) {
            grant.run();
            eventually().until(() -> isTakingOver(election));

            assertThatThrownBy(() -> group.n1().appendEntriesAsync(group.appendRequest(3, UNKNOWN_ENTRY, -1)))
                    .hasMessageContaining("has not terminated");
        }

        eventually().until(() -> !election.isAlive());
        assertThat(group.division().getInfo().isLeader()).isTrue();
        assertThat(group.division().getRaftLog().getLastEntryTermIndex()).isEqualTo(TermIndex.valueOf(2, 1));
        assertThat(group.term()).isEqualTo(2);
        assertThat(leadsInterrupted).isCompletedWithValue(false);
    }

    @Test
    void no_election_starts_while_a_request_of_a_later_term_is_handled() throws Exception {
        group.start();
        group.append(1, null, -1, entry(1, 0));
        CompletableFuture<Void> received = new CompletableFuture<>();
        CompletableFuture<Void> resumed = new CompletableFuture<>();
        CodeInjectionForTesting.put(APPEND_RECEIVED, (member, leader, arguments) -> {
            received.complete(null);
            resumed.join();
            return true;
        });
        FutureTask<?> heartbeat = new FutureTask<>(() -> group.append(5, UNKNOWN_ENTRY, -1));
        new Thread(heartbeat).start();
        try {
            received.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            group.member().handOver().standInPlaceOf("n2");
            assertThat(group.term()).isEqualTo(1);
        } finally {
            resumed.complete(null);
        }
        heartbeat.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);

        assertThat(standAfterTerm(5)).isTrue();
        assertThat(group.term()).isEqualTo(6);
    }

    @Test
    void rejected_requests_do_not_end_an_election() throws Exception {
        Runnable grant = stand();

        assertThat(group.grantsVote("n3", 2, UNKNOWN_ENTRY)).as("a rival").isFalse();
        assertThat(group.grantsVote("n9", 7, TermIndex.valueOf(0, 0)))
                .as("a removed member")
                .isFalse();
        group.append(1, null, -1);
        grant.run();

        eventually().until(() -> group.division().getInfo().isLeader());
        assertThat(group.term()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"waits for votes", "writes its term"})
    void an_election_that_a_later_term_ends_leaves_no_error_in_the_log(String step) throws Exception {
        Logger logger = (Logger) LoggerFactory.getLogger("org.apache.ratis.server.impl.LeaderElection");
        Level level = logger.getLevel();
        ListAppender<ILoggingEvent> errors = new ListAppender<>();
        errors.start();
        logger.setLevel(Level.ERROR);
        logger.addAppender(errors);
        try {
            if (step.equals("waits for votes")) {
                stand();
            } else {
                electionStalledInItsWrite();
            }
            group.append(group.term() + 5, UNKNOWN_ENTRY, -1);
        } finally {
            logger.detachAppender(errors);
            logger.setLevel(level);
        }

        Appender<ILoggingEvent> output = outputOfMembers();
        assertThat(errors.list).extracting(output::getFilterChainDecision).containsOnly(FilterReply.DENY);
        ILoggingEvent diskFull = new LoggingEvent("", logger, Level.ERROR, "Failed", new IOException("full"), null);
        assertThat(output.getFilterChainDecision(diskFull)).isEqualTo(FilterReply.NEUTRAL);
    }

    /** The appender of the shipped configuration; tests run with another one. */
    private static Appender<ILoggingEvent> outputOfMembers() throws JoranException {
        LoggerContext context = new LoggerContext();
        JoranConfigurator configurator = new JoranConfigurator();
        configurator.setContext(context);
        configurator.doConfigure(RatisMember.class.getResource("/logback.xml"));
        return context.getLogger(Logger.ROOT_LOGGER_NAME).getAppender("OUT");
    }

    @Test
    void a_member_whose_own_vote_is_not_on_disk_stops_instead_of_leading() throws Exception {
        Runnable grant = stand();
        Thread election = electionThread();
        group.division().getRaftStorage().getMetadataFile().persist(RaftStorageMetadata.valueOf(2, null));

        grant.run();

        eventually().until(() -> !election.isAlive());
        assertThat(group.division().getRaftLog().getLastEntryTermIndex()).isEqualTo(TermIndex.valueOf(1, 0));
        assertThat(group.faults).singleElement().asString().contains("without its own vote");
        group.faults.clear();
    }

    @Test
    void a_member_starts_no_failover_election_while_it_appends_entries() throws Exception {
        HangingDisk disk = new HangingDisk();
        group.start(NO_ELECTIONS, disk);
        disk.hang();
        CompletableFuture<?> appended = group.n1().appendEntriesAsync(group.appendRequest(1, null, -1, entry(1, 0)));
        boolean stood = group.member().handOver().standInPlaceOf("n2");
        disk.goOn();
        appended.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);

        assertThat(stood).isFalse();
        assertThat(group.member().handOver().standInPlaceOf("n2")).isTrue();
    }

    /** Starts n1 and makes it a candidate in term 2; returns the grant of n2's vote. */
    private Runnable stand() throws Exception {
        group.start();
        assertThat(standAfterTerm(1)).isTrue();
        Runnable grant = requestedVotes.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        assertThat(grant).isNotNull();
        return grant;
    }

    /** Gives n1 an entry of a term, and makes it start an election to replace the leader of that term. */
    private boolean standAfterTerm(long term) throws Exception {
        group.append(term, null, -1, entry(term, 0));
        return group.member().handOver().standInPlaceOf("n2");
    }

    private Thread electionThread() {
        String name = group.division().getMemberId() + "-LeaderElection\\d+";
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().matches(name))
                .findFirst()
                .orElseThrow();
    }

    private static boolean isTakingOver(Thread election) {
        StackTraceElement[] stack = election.getStackTrace();
        return stack.length > 0 && stack[0].getMethodName().equals("changeToLeader");
    }

    /** Starts n1 and returns the thread of its first election, once that waits for the disk to store its term. */
    private Thread electionStalledInItsWrite() throws Exception {
        group.start(Duration.ofMillis(500), RaftParts.STANDARD);
        CompletableFuture<Thread> stalled = new CompletableFuture<>();
        RaftStorageMetadataFile real = group.division().getRaftStorage().getMetadataFile();
        replaceTermFile(new RaftStorageMetadataFile() {
            @Override
            public RaftStorageMetadata getMetadata() throws IOException {
                return real.getMetadata();
            }

            @Override
            public void persist(RaftStorageMetadata metadata) throws IOException {
                Thread writer = Thread.currentThread();
                if (writer.getName().contains("LeaderElection") && stalled.complete(writer)) {
                    grantsPreVotes = false;
                    try {
                        diskResumes.await();
                    } catch (InterruptedException e) {
                        writer.interrupt(); // The real write decides what an interrupt does.
                    }
                }
                real.persist(metadata);
                storedTerms.add(metadata.getTerm());
            }
        });
        grantsPreVotes = true;
        return stalled.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    /** Ratis has no seam for this file. */
    @SuppressWarnings("unchecked") // The field is an AtomicReference.
    private void replaceTermFile(RaftStorageMetadataFile file) throws ReflectiveOperationException {
        Field metaFile = RaftStorageImpl.class.getDeclaredField("metaFile");
        metaFile.setAccessible(true);
        Object holder = metaFile.get(group.division().getRaftStorage());
        Field ref = holder.getClass().getDeclaredField("ref");
        ref.setAccessible(true);
        ((AtomicReference<Object>) ref.get(holder)).set(file);
    }

    private final class Voter extends RaftServerProtocolServiceImplBase {
        @Override
        public void requestVote(RequestVoteRequestProto request, StreamObserver<RequestVoteReplyProto> replies) {
            Runnable grant = () -> {
                replies.onNext(RatisMessages.voteReply(request, true, request.getCandidateTerm(), false));
                replies.onCompleted();
            };
            if (!request.getPreVote()) {
                requestedVotes.add(grant);
            } else if (grantsPreVotes) {
                grant.run();
            }
        }
    }
}
