package io.ratiskv.server.membership;

import io.ratiskv.protocol.IdentifyResponse;
import io.ratiskv.protocol.KnownCommit;
import io.ratiskv.server.consensus.MemberId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Detects that a restarting member has an outdated copy of its disk, by asking the other members how much it had
 * committed. An outdated copy lacks those entries, and perhaps also votes and acknowledgements on which the others
 * rely.
 *
 * <p>The check is best effort: it waits only briefly for members that do not respond, and a cluster remembers nothing
 * after all its members have restarted.
 */
public final class StaleDiskCheck {
    /** The total time to wait for the other members. */
    static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final AddressProbe others;
    private final List<String> endpoints;

    /** @param endpoints client addresses of the others */
    public StaleDiskCheck(AddressProbe others, List<String> endpoints) {
        this.others = others;
        this.endpoints = List.copyOf(endpoints);
    }

    /**
     * Polls all other members. Blocks for at most {@link #TIMEOUT}.
     *
     * @param logEnd the index of the last entry on the disk
     * @return a description of the conflict, if another member knows that this one committed more than the disk holds
     */
    public Optional<String> contradiction(MemberId self, long logEnd) {
        List<CompletableFuture<IdentifyResponse>> asked =
                endpoints.stream().map(others::identify).toList();
        CompletableFuture<Void> all = CompletableFuture.allOf(asked.toArray(CompletableFuture[]::new));
        // Completes with the responses received by then; a failure counts as no response.
        all.handle((ok, silent) -> true)
                .completeOnTimeout(false, TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .join();
        return asked.stream()
                .filter(answer -> answer.isDone() && !answer.isCompletedExceptionally())
                .map(CompletableFuture::join)
                .flatMap(answer -> answer.getKnownList().stream()
                        .filter(known -> known.getRaftId().equals(self.raftId()) && known.getCommitIndex() > logEnd)
                        .map(known -> sentence(answer, known, logEnd)))
                .findFirst();
    }

    private static String sentence(IdentifyResponse answer, KnownCommit known, long logEnd) {
        return "its log ends at entry " + logEnd + ", and " + answer.getMember().getId()
                + " knows it to have had entry " + known.getCommitIndex();
    }
}
