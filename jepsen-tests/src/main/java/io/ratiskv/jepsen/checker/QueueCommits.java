package io.ratiskv.jepsen.checker;

import static io.ratiskv.jepsen.checker.QueuePredicate.FROM_NOWHERE;
import static io.ratiskv.jepsen.checker.QueuePredicate.KEPT;
import static io.ratiskv.jepsen.checker.QueuePredicate.ONCE;
import static io.ratiskv.jepsen.checker.QueuePredicate.TOGETHER;

import io.ratiskv.jepsen.checker.QueueHistoryIndex.Delivery;
import io.ratiskv.jepsen.checker.QueueHistoryIndex.Happened;
import io.ratiskv.jepsen.checker.QueueHistoryIndex.Story;
import io.ratiskv.jepsen.history.Call;
import io.ratiskv.jepsen.history.Completion;
import io.ratiskv.jepsen.history.QueueMessage;
import io.ratiskv.jepsen.history.QueueRequest;
import io.ratiskv.jepsen.history.QueueResponse;
import io.ratiskv.jepsen.history.QueueResponse.Data;
import io.ratiskv.jepsen.history.QueueSettlement.Kind;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Checks that commits are atomic and that the messages they send are delivered. */
final class QueueCommits {
    /** How the client names this refusal. */
    static final String DUPLICATE = "DuplicateMessageException";

    private final QueueHistoryIndex truth;
    private final QueueFindings findings;

    QueueCommits(QueueHistoryIndex truth, QueueFindings findings) {
        this.truth = truth;
        this.findings = findings;
    }

    void check() {
        truth.commits.forEach(this::data);
        truth.stories.values().forEach(this::message);
        truth.unknownMessages.forEach(delivery -> findings.add(
                FROM_NOWHERE,
                "message " + delivery.received().name() + " was delivered, but never sent",
                delivery.call()));
        messageIds();
    }

    private void data(Call<QueueRequest, QueueResponse> call) {
        QueueRequest.Commit commit = QueueHistoryIndex.commit(call);
        Happened seen = truth.isSeen(call);
        if (call.ok() && seen == Happened.NO) {
            findings.add(TOGETHER, "a commit was acknowledged, but its key " + commit.key() + " is not there", call);
        } else if (call.completion() == Completion.FAIL && seen == Happened.YES) {
            findings.add(
                    FROM_NOWHERE, "a commit was reported as failed, but its key " + commit.key() + " is there", call);
        }
    }

    private void message(Story story) {
        QueueMessage message = story.message;
        Happened data = truth.isSeen(story.sent);
        for (Delivery delivery : story.deliveries) {
            findings.checked(FROM_NOWHERE);
            String where = delivery.isLetter() ? message.queue() + QueueHistoryIndex.DEAD_SUFFIX : message.queue();
            if (story.sent.completion() == Completion.FAIL) {
                findings.add(
                        FROM_NOWHERE,
                        "message " + message.name() + " was delivered, but its commit was reported as failed",
                        story.sent,
                        delivery.call());
            } else if (!delivery.queue().equals(where)) {
                findings.add(
                        FROM_NOWHERE,
                        "message " + message.name() + " was delivered from " + delivery.queue(),
                        story.sent,
                        delivery.call());
            }
            boolean isAlone = data == Happened.NO || delivery.received().data() == Data.MISSING;
            if (isAlone && story.sent.completion() != Completion.FAIL) {
                findings.add(
                        TOGETHER,
                        "message " + message.name() + " was delivered, but the key of its commit is missing",
                        story.sent,
                        delivery.call());
            }
        }
        if (story.deliveries.isEmpty() || data != Happened.UNKNOWN) {
            findings.checked(TOGETHER);
        }
        if (truth.isDrained(message.queue()) && truth.happened(story.sent) == Happened.YES) {
            findings.checked(KEPT);
            if (message.timeToLiveMillis() == 0) {
                lost(story);
            }
        }
    }

    private void lost(Story story) {
        String name = story.message.name();
        if (story.deliveries.isEmpty()) {
            findings.add(
                    story.sent.ok() ? KEPT : TOGETHER,
                    "message " + name + " was never delivered, but the key of its commit exists",
                    story.sent);
            return;
        }
        List<Delivery> letters =
                story.deliveries.stream().filter(Delivery::isLetter).toList();
        if (truth.settled(story.deliveries, Kind.DONE).isEmpty()
                && truth.settled(letters, Kind.DEAD).isEmpty()) {
            Delivery last = story.deliveries.get(story.deliveries.size() - 1);
            findings.add(KEPT, "message " + name + " disappeared without being acknowledged", story.sent, last.call());
        }
    }

    /** While an id is known, one commit with it takes effect. */
    private void messageIds() {
        Map<String, List<Call<QueueRequest, QueueResponse>>> byId = new LinkedHashMap<>();
        for (Story story : truth.stories.values()) {
            if (!story.message.messageId().isEmpty()) {
                String id = story.message.queue() + " " + story.message.messageId();
                byId.computeIfAbsent(id, any -> new ArrayList<>()).add(story.sent);
            }
        }
        byId.forEach((id, senders) -> {
            List<Call<QueueRequest, QueueResponse>> happened = senders.stream()
                    .filter(call -> truth.happened(call) == Happened.YES)
                    .toList();
            if (happened.size() > 1) {
                findings.add(ONCE, "a message was sent " + happened.size() + " times with the id " + id, happened);
            }
            if (senders.stream()
                    .allMatch(call ->
                            call.completion() == Completion.FAIL && call.note().startsWith(DUPLICATE))) {
                findings.add(
                        FROM_NOWHERE,
                        "id " + id + " was rejected as a duplicate, but had not been sent before",
                        senders);
            }
        });
    }
}
