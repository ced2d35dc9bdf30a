package io.ratiskv.server.space;

import io.ratiskv.protocol.Operation;
import io.ratiskv.protocol.SendRequest;
import io.ratiskv.protocol.TxnRequest;
import io.ratiskv.server.command.Command;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Detects sends that would let one unattended queue use up the capacity of all the others. It decides from the applied
 * state. Thread: any.
 */
final class BacklogGuard {
    private final QueueFacts queues;

    BacklogGuard(QueueFacts queues) {
        this.queues = queues;
    }

    /**
     * A queue that the command sends to and that holds more than so many messages together with its dead letters.
     * Counts only queues that grow without their senders noticing: those that get copies from a topic, or have dead
     * letters.
     */
    Optional<String> largerThan(int messages, Command command, Function<SendRequest, List<String>> router) {
        return sends(command)
                .flatMap(send -> router.apply(send).stream().filter(queue -> {
                    String deadLetterQueue = queues.deadLetterQueueOf(queue);
                    long letters = deadLetterQueue == null ? 0 : queues.messagesOf(deadLetterQueue);
                    return (letters > 0 || !send.getTopic().isEmpty()) && queues.messagesOf(queue) + letters > messages;
                }))
                .findFirst();
    }

    private static Stream<SendRequest> sends(Command command) {
        return Stream.concat(sends(command.getTxn()), sends(command.getCommit().getWritesList()));
    }

    private static Stream<SendRequest> sends(TxnRequest txn) {
        return Stream.concat(sends(txn.getSuccessList()), sends(txn.getFailureList()));
    }

    private static Stream<SendRequest> sends(List<Operation> operations) {
        return operations.stream()
                .flatMap(operation -> operation.hasSend() ? Stream.of(operation.getSend()) : sends(operation.getTxn()));
    }
}
