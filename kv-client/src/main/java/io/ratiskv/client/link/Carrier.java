package io.ratiskv.client.link;

import io.ratiskv.client.DuplicateMessageException;
import io.ratiskv.client.ErrorDetail;
import io.ratiskv.client.InvalidRequestException;
import io.ratiskv.client.KvException;
import io.ratiskv.client.LimitReachedException;
import io.ratiskv.client.Message;
import io.ratiskv.client.Origin;
import io.ratiskv.client.OutOfSpaceException;
import io.ratiskv.client.PermissionDeniedException;
import io.ratiskv.client.ProtocolMismatchException;
import io.ratiskv.client.QueueFullException;
import io.ratiskv.client.QueueNotFoundException;
import io.ratiskv.client.RateLimitedException;
import io.ratiskv.client.ReceivedMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Carries the messages of one route. Any number of carriers may run at once, and pause or crash anywhere.
 *
 * <ol>
 *   <li>Read the {@link Ledger}, and drop the messages that the source can no longer deliver.
 *   <li>Only then open a consumer, and take messages.
 *   <li>In one transaction at the target, compare the ledger's revision, send the messages that it does not list, and
 *       list them.
 *   <li>Acknowledge them at the source. They leave the ledger with the next transaction.
 *   <li>If the target has no room, repeat step 3 later. After any other failure, close the consumer and begin at step
 *       1.
 * </ol>
 *
 * <p>The comparison proves that no other carrier has sent anything since step 1. A delivery from before step 1 could be
 * a stale copy of a message that another carrier has since sent, acknowledged and dropped from the ledger. Groups stay
 * in order because the source delivers a group's next message only after step 4. Step 3 also omits the messages that
 * a restored source repeats, if {@link CarriedOrigins} recognizes them.
 *
 * <p>Methods throw {@link RouteException}, after which the caller must call {@link #release}, unless the exception
 * {@linkplain RouteException#keepsMessages keeps the messages}. Not thread-safe.
 */
final class Carrier {
    private static final System.Logger LOG = System.getLogger("io.ratiskv.client");

    /** Bounds the memory for refused messages. One is enough to keep the route reported as blocked. */
    private static final int REFUSALS_MAX = 100;

    /** How long a blocked route keeps its messages before it releases them, which costs a write at the source. */
    private static final Duration HOLD_MAX = Duration.ofHours(12);

    private final LinkRoute route;
    private final Source source;
    private final Target target;
    private final CarriedOrigins origins;
    private final Map<MessageRef, String> refusals = new LinkedHashMap<>();
    private @Nullable Run run;
    private boolean hasSeenLedger;
    private long carried;
    private long revision;

    Carrier(LinkRoute route, Source source, Target target) {
        this.route = route;
        this.source = source;
        this.target = target;
        this.origins = new CarriedOrigins(target, route);
    }

    /** Carries one batch, if messages arrive within a short wait. */
    void carry() {
        if (run == null) {
            run = begin();
        }
        Run current = run;
        current.carry();
        if (current.hasStoppedTaking) {
            release();
        }
    }

    /** Returns all messages to the source. The next batch begins at step 1. */
    void release() {
        if (run != null) {
            run.intake.close();
            run = null;
        }
    }

    /**
     * Notices changes of the clusters while there is nothing to carry, and measures the backlog. That only serves
     * monitoring, so a rate quota that refuses it is no failure.
     */
    Optional<Source.Backlog> check() {
        if (run != null && !run.isCurrent()) {
            release();
        }
        if (!refusals.isEmpty()) {
            refusals.keySet().retainAll(atSource(() -> source.queued(Set.copyOf(refusals.keySet()))));
        }
        try {
            return Optional.of(source.backlog());
        } catch (RateLimitedException refused) {
            return Optional.empty();
        } catch (KvException failure) {
            throw RouteException.atSource(route, failure);
        }
    }

    /** Describes a message that waits at the source because the target cannot accept it. */
    Optional<String> refusal() {
        return refusals.values().stream().findFirst();
    }

    long carried() {
        return carried;
    }

    /** The last revision of the ledger that this carrier has seen. It changes while any carrier makes progress. */
    long revision() {
        return revision;
    }

    private Run begin() {
        Optional<Target.Stored> stored = atTarget(target::read);
        ClusterIdentity to = atTarget(target::identity);
        ClusterIdentity from = atSource(source::identity);
        if (from.isSameCluster(to) && route.sourceQueue().equals(route.targetQueue())) {
            throw RouteException.stopped("the source and the target are the same queue, " + route.sourceQueue()
                    + " in cluster " + from.name() + ". Specify another target cluster or queue.");
        }
        if (stored.isEmpty() && hasSeenLedger) {
            throw RouteException.stopped("the key " + route.key() + " has disappeared from the target: it was deleted,"
                    + " or the target was restored. Starting the link again accepts possible repeats and losses.");
        }
        Ledger recorded = stored.map(this::parse).orElseGet(() -> new Ledger(from, to, Set.of()));
        requireAccepted(recorded, from, to);
        // The operator may still discard this restore, and with it the only copy of a carried message.
        if (atTarget(target::isPaused)) {
            throw RouteException.blocked("target: cluster " + to.name() + " is paused after a restore. Messages wait"
                    + " at the source until 'kvctl restore accept'.");
        }
        // Another source can have other messages under the same numbers, and its repeats have been accepted.
        Set<MessageRef> listed = from.isSameCluster(recorded.source()) ? recorded.carried() : Set.of();
        Ledger ledger = new Ledger(from, to, atSource(() -> source.deliverable(listed)));
        long read = stored.map(Target.Stored::revision).orElse(0L);
        boolean namesBoth =
                stored.isPresent() && from.isRecordedAs(recorded.source()) && to.isRecordedAs(recorded.target());
        revision = namesBoth
                ? read
                : atTarget(() -> target.commit(read, ledger.text(), List.of(), Map.of()))
                        .orElseThrow(RouteException::conflict);
        hasSeenLedger = true;
        origins.begin(from, to);
        return new Run(ledger, atSource(source::open));
    }

    private Ledger parse(Target.Stored stored) {
        return Ledger.parse(stored.text())
                .orElseThrow(() -> RouteException.stopped("the key " + route.key()
                        + " at the target was written by a newer version or by another program. Upgrade the link, or"
                        + " restore the key's earlier value."));
    }

    private void requireAccepted(Ledger recorded, ClusterIdentity from, ClusterIdentity to) {
        List<String> choices = new ArrayList<>();
        String newSource = from.token();
        if (!from.isSameCluster(recorded.source()) && !newSource.equals(route.acceptedSource())) {
            choices.add(("the source is now cluster %s, but was %s. If it was restored, messages that were carried"
                            + " after the restored point will be carried again: purge them from %s or accept the"
                            + " repeats, and start the link with --accept-repeats %s. If it is an additional source,"
                            + " give its link another --name.")
                    .formatted(newSource, recorded.source().name(), route.sourceQueue(), newSource));
        }
        String newTarget = to.token();
        if (!to.isSameCluster(recorded.target()) && !newTarget.equals(route.acceptedTarget())) {
            choices.add(("the target is now cluster %s, but was %s. If it was restored, messages that were carried"
                            + " after the restored point are lost: send them again or accept the losses, and start the"
                            + " link with --accept-losses %s.")
                    .formatted(newTarget, recorded.target().name(), newTarget));
        }
        if (!choices.isEmpty()) {
            throw RouteException.stopped(String.join(" Also, ", choices));
        }
    }

    private <T> T atSource(Supplier<T> call) {
        try {
            return call.get();
        } catch (KvException failure) {
            throw RouteException.atSource(route, failure);
        }
    }

    private void tellSource(Runnable call) {
        try {
            call.run();
        } catch (KvException failure) {
            throw RouteException.atSource(route, failure);
        }
    }

    private <T> T atTarget(Supplier<T> call) {
        try {
            return call.get();
        } catch (KvException failure) {
            throw RouteException.atTarget(route, failure);
        }
    }

    /** Steps 2 to 4, for as long as every change of the ledger is this carrier's own. */
    private final class Run {
        private final Ledger clusters;
        private final Source.Intake intake;
        private final List<ReceivedMessage> unsettled = new ArrayList<>();
        private Set<MessageRef> listed;
        private long takenNanos;
        private boolean hasStoppedTaking;

        Run(Ledger ledger, Source.Intake intake) {
            this.clusters = ledger;
            this.listed = ledger.carried();
            this.intake = intake;
        }

        boolean isCurrent() {
            return atTarget(target::read).map(Target.Stored::revision).orElse(0L) == revision
                    && atTarget(target::identity).equals(clusters.target())
                    && atSource(source::identity).equals(clusters.source());
        }

        void carry() {
            if (unsettled.isEmpty()) {
                unsettled.addAll(atSource(intake::take));
                takenNanos = System.nanoTime();
            }
            List<ReceivedMessage> batch = List.copyOf(unsettled);
            if (batch.isEmpty()) {
                return;
            }
            // A client keeps running across a restore that keeps the cluster's name.
            if (atSource(source::identity).equals(clusters.source())) {
                carry(batch, true);
            } else {
                release();
            }
        }

        private void carry(List<ReceivedMessage> batch, boolean withIds) {
            Set<MessageRef> listing = new HashSet<>(listed);
            List<Message> unsent = new ArrayList<>();
            List<Origin> unsentOrigins = new ArrayList<>();
            try {
                for (ReceivedMessage message : batch) {
                    Origin origin = message.origin().orElse(null);
                    if (listing.add(MessageRef.of(message)) && (origin == null || !origins.contains(origin))) {
                        // The delay has passed. Another one would let later messages of the group overtake this one.
                        Message copy =
                                message.sent().passedTo(route.targetQueue()).delay(Duration.ZERO);
                        if (origin != null) {
                            copy = origin.attachTo(copy);
                            unsentOrigins.add(origin);
                        }
                        unsent.add(withIds ? copy : copy.messageId(""));
                    }
                }
                revision = target.commit(
                                revision, clusters.listing(listing).text(), unsent, origins.adding(unsentOrigins))
                        .orElseThrow(RouteException::conflict);
                origins.committed();
            } catch (InvalidRequestException
                    | QueueFullException
                    | DuplicateMessageException
                    | LimitReachedException
                    | ProtocolMismatchException
                    | OutOfSpaceException rejection) {
                rejected(batch, rejection);
                return;
            } catch (QueueNotFoundException | PermissionDeniedException rejection) {
                throw waitFor(rejection);
            } catch (KvException failure) {
                throw RouteException.atTarget(route, failure);
            }
            carried += unsent.size();
            tellSource(() -> intake.acknowledge(batch));
            batch.forEach(message -> listing.remove(MessageRef.of(message)));
            listed = listing;
            unsettled.subList(0, batch.size()).clear();
        }

        private RouteException waitFor(KvException rejection) {
            // The client extends only the deliveries that it has fetched; the others would time out.
            intake.stopTaking();
            hasStoppedTaking = true;
            RouteException blocked = RouteException.atTarget(route, rejection);
            return System.nanoTime() - takenNanos < HOLD_MAX.toNanos() ? blocked.keepingMessages() : blocked;
        }

        /** The target has changed nothing, and may accept a part of the batch. */
        private void rejected(List<ReceivedMessage> batch, KvException rejection) {
            if (batch.size() > 1) {
                // The client retries a lack of space until its deadline, so halving would take minutes.
                int first = rejection instanceof OutOfSpaceException ? 1 : batch.size() / 2;
                carry(batch.subList(0, first), true);
                carry(batch.subList(first, batch.size()), true);
                return;
            }
            ReceivedMessage message = batch.get(0);
            if (rejection instanceof DuplicateMessageException) {
                // The source has accepted it as a new message, so dropping it would lose one.
                LOG.log(
                        System.Logger.Level.WARNING,
                        route.key() + ": message " + message.id() + " is carried without its message id: "
                                + rejection.getMessage());
                carry(batch, false);
            } else if (rejection instanceof InvalidRequestException
                    || rejection instanceof ProtocolMismatchException
                    || exceedsQueue(message, rejection)) {
                if (refusals.size() < REFUSALS_MAX) {
                    refusals.put(
                            MessageRef.of(message),
                            ("the target cannot accept message %d of %s: %s. It and its group wait at the source."
                                            + " Change the target's limit, or purge the message.")
                                    .formatted(message.id(), route.sourceQueue(), rejection.getMessage()));
                }
                tellSource(() -> intake.postpone(message));
                unsettled.remove(0);
            } else {
                throw waitFor(rejection);
            }
        }
    }

    private static boolean exceedsQueue(ReceivedMessage message, KvException rejection) {
        long bytesMin = message.body().length()
                + message.sent().headers().entrySet().stream()
                        .mapToLong(header ->
                                header.getKey().length() + header.getValue().length())
                        .sum();
        return rejection instanceof QueueFullException full
                && full.detail().kind() == ErrorDetail.Kind.QUEUE_BYTES
                && bytesMin > full.limit();
    }
}
