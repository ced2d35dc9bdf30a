package io.ratiskv.server.compaction;

import io.ratiskv.protocol.Space;
import io.ratiskv.protocol.StatusResponse;
import io.ratiskv.protocol.settings.Settings;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.config.QueueConfig;
import io.ratiskv.server.config.StorageConfig;
import io.ratiskv.server.consensus.Admission;
import io.ratiskv.server.consensus.Leadership.Peer;
import io.ratiskv.server.consensus.Leadership.Voters;
import io.ratiskv.server.consensus.NotAppendedException;
import io.ratiskv.server.consensus.Refusal;
import io.ratiskv.server.mvcc.KeyInterval;
import io.ratiskv.server.raft.RatisMember;
import io.ratiskv.server.runtime.FatalFaultHandler;
import io.ratiskv.server.space.GroupSpace;
import io.ratiskv.server.space.MemberSpace;
import io.ratiskv.server.space.MessageAdmission;
import io.ratiskv.server.space.QueueFacts;
import io.ratiskv.server.space.SpaceLevel;
import io.ratiskv.server.space.SpaceLimits;
import io.ratiskv.server.space.SpaceMessages;
import io.ratiskv.server.space.SpaceReport;
import io.ratiskv.server.space.WriteAdmission;
import io.ratiskv.server.storage.StoreClosedException;
import io.ratiskv.server.storage.StoreConfig;
import io.ratiskv.server.storage.StoreSize;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects the parts that keep this member from running out of space: measurement, the leader's admission control, and
 * reclamation.
 */
public final class SpaceMonitor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SpaceMonitor.class);

    private final RatisMember member;
    private final MemberSpace own;
    private final GroupSpace group = new GroupSpace(System::nanoTime);
    private final WriteAdmission admission;
    private final MessageAdmission messages;
    private final int messagesInMemoryMax;
    private final SpaceReclaimer reclaimer;

    public SpaceMonitor(
            Settings settings,
            MessageAdmission messages,
            QueueFacts queues,
            Path directory,
            RatisMember member,
            FatalFaultHandler faults) {
        this.member = member;
        this.messages = messages;
        this.messagesInMemoryMax =
                QueueConfig.maxMessagesInMemory(settings, Runtime.getRuntime().maxMemory());
        SpaceLimits limits = new SpaceLimits(
                settings.get(StorageConfig.QUOTA_BYTES),
                settings.get(StorageConfig.MIN_FREE_BYTES),
                settings.get(StorageConfig.CRITICAL_FREE_BYTES));
        long writeBufferBytes = settings.get(StorageConfig.WRITE_BUFFER_BYTES);
        long compaction = StoreConfig.compactionBytes(writeBufferBytes);
        warnOfTooLittle(limits, limits.enoughFreeBytes(writeBufferBytes, compaction));
        this.own = new MemberSpace(directory, limits, compaction, this::storeSize);
        this.admission = new WriteAdmission(group, queues, this::sizeOf);
        this.reclaimer = new SpaceReclaimer(member.state(), member.snapshots(), own::report, faults);
    }

    public void start() {
        check();
        reclaimer.start();
    }

    @Override
    public void close() {
        reclaimer.close();
    }

    /**
     * Measures this member's space and evaluates the reports of the others. The timer calls it several times a second.
     */
    public void check() {
        own.look();
        SpaceReport report = report();
        if (report.limits().minFreeBytes() > 0) {
            leaveFree(report.leftByCompactionsBytes());
        }
        Voters voters = member.leadership().voters();
        List<String> ids = Stream.concat(voters.current().stream(), voters.previous().stream())
                .map(Peer::memberId)
                .distinct()
                .toList();
        group.look(voters.self(), report, ids);
        messages.look(ids);
    }

    /** Refills the budget for deletes. Called as often as the members are polled for their status. */
    public void refill() {
        admission.refill();
    }

    /** Returns a function that polls a member for its applied index, and records its space report as a side effect. */
    public Function<Peer, CompletableFuture<Long>> noting(Function<Peer, CompletableFuture<StatusResponse>> statusOf) {
        return peer -> statusOf.apply(peer).thenApply(status -> {
            if (status.hasSpace()) {
                group.received(peer.memberId(), SpaceMessages.report(status.getSpace()));
                messages.received(peer.memberId(), status.getSpace().getQueueMessagesOnDiskMax());
            }
            return status.getAppliedIndex();
        });
    }

    /** Decides whether this member, as leader, currently has the space for a command. */
    public WriteAdmission admission() {
        return admission;
    }

    /** See {@link MessageAdmission#admit}. */
    public Admission admitMessages(Command command) {
        return messages.admit(command);
    }

    /** Returns a refusal if this member's disk is too full for anything other than writes to use space. */
    public Optional<Refusal> diskFull() {
        SpaceReport report = own.report();
        return report.diskLevel().isAtLeast(SpaceLevel.FULL)
                ? Optional.of(GroupSpace.disk(member.leadership().voters().self(), report))
                : Optional.empty();
    }

    /** See {@link GroupSpace#betterLeaders}. */
    public Set<String> betterLeaders() {
        return group.betterLeaders(own.report());
    }

    /** Returns whether this member or one of its followers is low on space. */
    public boolean pressed() {
        return group.pressed();
    }

    /** Returns the revision up to which this member or one of its followers needs history compacted; 0 if none. */
    public long compactRevisionNeeded() {
        return group.compactRevisionNeeded();
    }

    public SpaceReport report() {
        return own.report().withCompactRevisionNeeded(reclaimer.compactRevisionNeeded());
    }

    public SpaceReclaimer reclaimer() {
        return reclaimer;
    }

    /** Returns the current alarms, as messages for the operator. */
    public List<String> alarms() {
        List<String> alarms = new ArrayList<>();
        SpaceReport report = own.report();
        if (report.quotaLevel().isAtLeast(SpaceLevel.FULL)) {
            alarms.add(GroupSpace.quota(report).message());
        }
        diskFull().map(Refusal::message).ifPresent(alarms::add);
        Optional<Refusal> closed = group.closed();
        if (alarms.isEmpty() && closed.isPresent() && member.log().status().isLeader()) {
            alarms.add(closed.get().message());
        }
        messages.closed().map(Refusal::message).ifPresent(alarms::add);
        return alarms;
    }

    /** Returns this member's space report for other members. */
    public Space message() {
        return SpaceMessages.message(report()).toBuilder()
                .setQueueMessagesMax(messagesInMemoryMax)
                .setQueueMessagesOnDiskMax(messages.own())
                .build();
    }

    /** Returns the maximum number of messages in all queues together. */
    public int queueMessagesMax() {
        return messages.max();
    }

    private static void warnOfTooLittle(SpaceLimits limits, long enough) {
        if (limits.minFreeBytes() > 0 && limits.minFreeBytes() < enough) {
            LOG.warn(
                    "storage.min-free-bytes is {}: deletes alone may not recover a full disk, because"
                            + " reclaiming space temporarily needs some. Raise it to {} or more, or lower"
                            + " storage.write-buffer-bytes. It should be at least seven times that setting plus half of"
                            + " storage.critical-free-bytes.",
                    limits.minFreeBytes(),
                    enough);
        }
    }

    private void leaveFree(long bytes) {
        try {
            member.state().get().space().leaveFree(bytes);
        } catch (NotAppendedException | StoreClosedException installing) {
            LOG.debug("Cannot reserve free space, because there is no store at the moment: {}", installing.toString());
        }
    }

    private Optional<StoreSize> storeSize() {
        try {
            return Optional.of(member.state().get().space().size());
        } catch (NotAppendedException | StoreClosedException installing) {
            return Optional.empty();
        }
    }

    private long sizeOf(KeyInterval keys) {
        try {
            return member.state().get().space().approximateBytes(keys);
        } catch (NotAppendedException | StoreClosedException gone) {
            return 0; // The command will not be applied here either.
        }
    }
}
