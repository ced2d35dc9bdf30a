package io.ratiskv.server.startup;

import io.ratiskv.server.config.ServerConfig;
import io.ratiskv.server.membership.AddressProbe;
import io.ratiskv.server.membership.StaleDiskCheck;
import io.ratiskv.server.raft.OwnDisk;
import io.ratiskv.server.raft.RatisMember;
import io.ratiskv.server.raft.disk.DataDirectory;
import io.ratiskv.server.raft.disk.DataDirectoryException;
import io.ratiskv.server.raft.disk.DiskFinding;
import io.ratiskv.server.raft.disk.StoredAddresses;
import io.ratiskv.server.runtime.FatalFaultHandler;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a member whose disk is older than what it has acknowledged from voting or serving. The evidence comes from the
 * disk itself ({@link OwnDisk}) or from the other members ({@link StaleDiskCheck}). Such a member becomes a new
 * incarnation, but only while a majority runs without it. Otherwise it stops and leaves its data in place.
 *
 * <p>Thread: {@link #beforeRaft} on the starting thread; then the rest on {@code timer}.
 */
public final class DiskReview {
    /** The time for the other members to start, if all were stopped. A supervisor's restart repeats the wait. */
    public static final Duration MAJORITY_TIMEOUT = Duration.ofSeconds(60);

    public static final long ASK_INTERVAL_MILLIS = 500;

    private static final Logger LOG = LoggerFactory.getLogger(DiskReview.class);
    private static final String SALVAGE =
            "keep the data directory, stop this member, and recover the cluster with 'kvctl snapshot salvage'";

    private final ServerConfig config;
    private final DataDirectory directory;
    private final StaleDiskCheck check;
    private final Duration majorityTimeout;
    /** False for a new incarnation, which has acknowledged nothing before this start. */
    private volatile boolean resumes;

    private boolean hasRecordedHistory;

    public DiskReview(ServerConfig config, DataDirectory directory, AddressProbe others, Duration majorityTimeout) {
        this.config = config;
        this.directory = directory;
        this.check = new StaleDiskCheck(others, directory.memberId(), StaleDiskCheck.TIMEOUT);
        this.majorityTimeout = majorityTimeout;
    }

    /**
     * Returns once the directory may be used, possibly as that of a new incarnation.
     *
     * @throws DataDirectoryException if a restart would not help
     * @throws IOException if no majority of the other members was running in time
     */
    public void beforeRaft() throws IOException, InterruptedException {
        if (!directory.begun()) {
            return;
        }
        Optional<String> loss = OwnDisk.loss(directory);
        Map<String, String> others = otherMembers();
        if (loss.isEmpty()) {
            loss = check.contradiction(others.values(), directory.logEnd());
            if (loss.isPresent()) {
                DiskFinding.OUTDATED.record(directory.raftGroup(), loss.get());
            }
        }
        if (loss.isPresent()) {
            startOver(loss.get(), others);
            return;
        }
        resumes = true;
        List<String> silent = others.keySet().stream()
                .filter(name -> !check.hasResponded(name))
                .toList();
        if (!silent.isEmpty()) {
            LOG.info(
                    "Starting without a response from {} on whether this disk is current; this member keeps asking.",
                    String.join(", ", silent));
        }
    }

    /** Client addresses by name. {@code cluster.peers} only adds the members that an outdated disk does not know. */
    private Map<String, String> otherMembers() throws IOException {
        Map<String, String> others = new TreeMap<>();
        StoredAddresses.read(directory.root()).forEach(member -> others.put(member.id(), member.clientAddress()));
        config.cluster()
                .members()
                .forEach(member ->
                        others.putIfAbsent(member.id(), member.client().toString()));
        others.remove(directory.memberId().name());
        return others;
    }

    private void startOver(String evidence, Map<String, String> others) throws IOException, InterruptedException {
        String finding = outdated(evidence);
        if (others.size() < 2) {
            throw new DataDirectoryException(
                    finding + " It knows no other members that are a majority without it: " + SALVAGE + ".");
        }
        LOG.warn("{} It neither votes nor serves, and waits for a majority of the other members.", finding);
        long start = System.nanoTime();
        while (!check.othersAreMajority(others.values())) {
            if (System.nanoTime() - start >= majorityTimeout.toNanos()) {
                throw new IOException(finding + " No majority of the other members was running within "
                        + majorityTimeout.toSeconds() + " s. Start them, and then this member: they will send it the"
                        + " data. If they are lost, " + SALVAGE + ".");
            }
            Thread.sleep(ASK_INTERVAL_MILLIS);
        }
        directory.startNewIncarnation();
        LOG.warn(
                "This member starts over as if it had lost its disk, and receives the data from the other members."
                        + " Until then, its old data is kept in {}.",
                directory.earlier());
    }

    /** Asks the members that have not responded since the start, and halts if one reveals that the disk was outdated. */
    public void askAgain(RatisMember member, FatalFaultHandler faults) {
        if (resumes) {
            check.askAgain(member.group().configuration().members(), member::logEnd, evidence -> {
                IOException notRecorded = null;
                try {
                    DiskFinding.OUTDATED.record(directory.raftGroup(), evidence);
                } catch (IOException e) {
                    notRecorded = e;
                }
                faults.halt(
                        outdated(evidence) + " Start it again: it then receives the data from the other members.",
                        notRecorded);
            });
        }
    }

    /** Keeps an id that only the founders can derive, so that it outlives them in a cluster below log format 7. */
    public void recordHistory(RatisMember member, String historyId) {
        if (hasRecordedHistory
                || historyId.isEmpty()
                || !directory.group().isEmpty()
                || !member.state().historyId().isEmpty()
                || !member.group().configuration().contains(directory.memberId())) {
            return;
        }
        hasRecordedHistory = true;
        try {
            if (!DiskFinding.HISTORY.read(directory.raftGroup()).equals(Optional.of(historyId))) {
                DiskFinding.HISTORY.record(directory.raftGroup(), historyId);
            }
        } catch (IOException e) {
            LOG.warn("The history id could not be recorded; after a restart, it is learned again.", e);
        }
    }

    private String outdated(String evidence) {
        return "The disk of " + directory.memberId() + " in " + directory.root()
                + " is older than what this member has acknowledged: " + evidence + ".";
    }
}
