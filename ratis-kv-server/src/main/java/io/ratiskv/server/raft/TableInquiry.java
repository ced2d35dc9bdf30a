package io.ratiskv.server.raft;

import io.ratiskv.protocol.platform.Threads;
import io.ratiskv.server.raft.direct.Dialer;
import io.ratiskv.server.raft.direct.FollowerConnection;
import io.ratiskv.server.raft.direct.Purpose;
import io.ratiskv.server.raft.disk.KeptTables;
import io.ratiskv.server.raft.disk.KeptTablesRequest;
import io.ratiskv.server.raft.disk.KeptTablesResponse;
import io.ratiskv.server.raft.disk.SnapshotManifest;
import java.io.IOException;
import java.net.ProtocolException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.ratis.protocol.RaftPeer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks a follower which tables of a snapshot it already has; see {@link KeptTables}. A follower that cannot be asked
 * is assumed to have none.
 *
 * <p>Thread: any. Each inquiry has its own thread and direct connection.
 */
final class TableInquiry {
    private static final Logger LOG = LoggerFactory.getLogger(TableInquiry.class);

    /** A complete transfer deletes the follower's tables, so one lost connection must not cause it. */
    private static final int ATTEMPTS = 3;

    private static final long RETRY_PAUSE_MILLIS = 200;
    private static final int SILENCE_MILLIS_MAX = 30_000;

    private final Dialer dialer;
    private final Supplier<RaftPeer> follower;

    TableInquiry(Dialer dialer, Supplier<RaftPeer> follower) {
        this.dialer = dialer;
        this.follower = follower;
    }

    /** The follower's side. */
    static CompletableFuture<byte[]> respond(byte[] frame, String self, KeptTables tables) throws IOException {
        KeptTablesRequest request = KeptTablesRequest.parseFrom(frame);
        if (!request.getMember().equals(self)) {
            throw new ProtocolException("a request for " + request.getMember());
        }
        return tables.find(request.getSnapshot()).thenApply(KeptTablesResponse::toByteArray);
    }

    /** Completes {@code result} with a response that is not pending. Cancelling it ends the inquiry. */
    void ask(SnapshotManifest snapshot, CompletableFuture<KeptTablesResponse> result) {
        Threads.named("tables of " + follower.get().getId())
                .newThread(() -> {
                    try {
                        askRepeatedly(snapshot, result);
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                    } finally {
                        result.complete(KeptTablesResponse.getDefaultInstance());
                    }
                })
                .start();
    }

    private void askRepeatedly(SnapshotManifest snapshot, CompletableFuture<KeptTablesResponse> result)
            throws InterruptedException {
        int failures = 0;
        while (!result.isDone()) {
            RaftPeer peer = follower.get();
            byte[] request = KeptTablesRequest.newBuilder()
                    .setMember(peer.getId().toString())
                    .setSnapshot(snapshot)
                    .build()
                    .toByteArray();
            try (FollowerConnection connection = dialer.dial(peer, Purpose.TABLES, SILENCE_MILLIS_MAX)) {
                while (!result.isDone()) {
                    KeptTablesResponse response = KeptTablesResponse.parseFrom(connection.exchange(request));
                    failures = 0;
                    if (!response.getPending()) {
                        result.complete(response);
                    }
                }
            } catch (IOException | RuntimeException e) {
                if (++failures == ATTEMPTS) {
                    LOG.info(
                            "{} does not report which tables it has, and is sent all of them: {}",
                            peer.getId(),
                            e.toString());
                    return;
                }
                Thread.sleep(RETRY_PAUSE_MILLIS);
            }
        }
    }
}
