package io.ratiskv.server.access;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.CommitRequest;
import io.ratiskv.protocol.Compare;
import io.ratiskv.protocol.DeleteRangeRequest;
import io.ratiskv.protocol.Grant.Verb;
import io.ratiskv.protocol.KeyRange;
import io.ratiskv.protocol.Operation;
import io.ratiskv.protocol.PutRequest;
import io.ratiskv.protocol.QueueRequest;
import io.ratiskv.protocol.QueueSpec;
import io.ratiskv.protocol.SendRequest;
import io.ratiskv.protocol.SettleRequest;
import io.ratiskv.protocol.TxnRequest;
import io.ratiskv.server.access.Needs.From;
import io.ratiskv.server.command.Command;
import java.util.ArrayList;
import java.util.List;

/**
 * Determines the permissions that a command requires. A transaction requires those of both branches, whichever runs. A
 * new kind of command or operation does not compile until it is handled here. {@link RequestNeeds} covers the requests
 * that are not replicated.
 */
public final class CommandNeeds {
    private final StateFacts facts;
    private final List<Need> all = new ArrayList<>(2);
    private From from = From.USERS;
    private List<Need> alternatives = List.of();

    private CommandNeeds(StateFacts facts) {
        this.facts = facts;
    }

    /** @param command valid by itself */
    public static Needs of(Command command, StateFacts facts) {
        CommandNeeds needs = new CommandNeeds(facts);
        needs.gather(command);
        return new Needs(needs.from, needs.all, needs.alternatives);
    }

    private void gather(Command command) {
        switch (command.getBodyCase()) {
            case PUT -> put(command.getPut());
            case DELETE_RANGE -> delete(command.getDeleteRange());
            case TXN -> txn(command.getTxn());
            case COMMIT -> commit(command.getCommit());
            case PROTECT ->
                over(
                        Verb.WRITE,
                        command.getProtect().getKey(),
                        command.getProtect().getRangeEnd());
            case CONSUMER -> {
                if (command.getConsumer().getPrefetch() > 0) { // To leave, it is enough to own its lease.
                    read(command.getConsumer().getQueue());
                }
            }
            case QUEUE -> queue(command.getQueue());
            case COMPACT -> all.add(Need.cluster(Verb.OPERATE));
            case ACCESS -> {
                all.add(Need.cluster(Verb.ADMIN));
                from = command.getAccess().hasBegin() || TokenTable.handles(command.getAccess())
                        ? From.MEMBERS
                        : From.USERS;
            }
            // Leases and sessions belong to their creator, which their tables enforce.
            case OPEN_SESSION, CLOSE_SESSION, LEASE_GRANT, LEASE_KEEP_ALIVE, LEASE_REVOKE -> {}
            case DENIED, BODY_NOT_SET -> from = From.ANYBODY;
        }
    }

    private void over(Verb verb, ByteString key, ByteString rangeEnd) {
        all.add(Need.of(verb, key, rangeEnd));
    }

    private void named(Verb verb, String name) {
        all.add(Need.named(verb, name));
    }

    private void read(String queue) {
        all.addAll(Need.toRead(queue, facts));
    }

    private void put(PutRequest put) {
        over(Verb.WRITE, put.getKey(), ByteString.EMPTY);
        if (put.getPrevKv()) {
            over(Verb.READ, put.getKey(), ByteString.EMPTY);
        }
    }

    private void delete(DeleteRangeRequest delete) {
        over(Verb.WRITE, delete.getKey(), delete.getRangeEnd());
        if (delete.getPrevKv()) {
            over(Verb.READ, delete.getKey(), delete.getRangeEnd());
        }
    }

    private void txn(TxnRequest txn) {
        for (Compare compare : txn.getCompareList()) {
            over(Verb.READ, compare.getKey(), compare.getRangeEnd());
        }
        operations(txn.getSuccessList());
        operations(txn.getFailureList());
    }

    private void commit(CommitRequest commit) {
        for (KeyRange read : commit.getReadsList()) {
            over(Verb.READ, read.getKey(), read.getRangeEnd());
        }
        operations(commit.getWritesList());
    }

    private void operations(List<Operation> operations) {
        for (Operation operation : operations) {
            switch (operation.getOperationCase()) {
                case RANGE ->
                    over(
                            Verb.READ,
                            operation.getRange().getKey(),
                            operation.getRange().getRangeEnd());
                case PUT -> put(operation.getPut());
                case ADD -> { // Its result and its errors reveal the value.
                    over(Verb.WRITE, operation.getAdd().getKey(), ByteString.EMPTY);
                    over(Verb.READ, operation.getAdd().getKey(), ByteString.EMPTY);
                }
                case DELETE_RANGE -> delete(operation.getDeleteRange());
                case TXN -> txn(operation.getTxn());
                case SEND -> send(operation.getSend());
                case SETTLE -> settle(operation.getSettle());
                case OPERATION_NOT_SET -> {}
            }
        }
    }

    private void send(SendRequest send) {
        named(Verb.SEND, send.getTopic().isEmpty() ? send.getQueue() : send.getTopic());
    }

    private void settle(SettleRequest settle) {
        String queue = facts.queueOfDelivery(settle.getToken());
        if (queue != null) { // Otherwise there is nothing to settle, and the response says so.
            all.add(Need.receiveFrom(queue));
        }
    }

    private void queue(QueueRequest queue) {
        switch (queue.getChangeCase()) {
            case DEFINE -> define(queue.getDefine());
            case PAUSE -> named(Verb.MANAGE, queue.getPause());
            case RESUME -> named(Verb.MANAGE, queue.getResume());
            case PURGE -> named(Verb.MANAGE, queue.getPurge());
            case REDRIVE -> named(Verb.MANAGE, queue.getRedrive());
            case DELETE -> {
                named(Verb.MANAGE, queue.getDelete());
                if (queue.getWithDeadLetterQueue()) {
                    facts.ownDeadLetterQueue(queue.getDelete()).ifPresent(letters -> named(Verb.MANAGE, letters));
                }
            }
            case BIND -> {
                named(Verb.MANAGE, queue.getBind().getQueue());
                named(Verb.RECEIVE, queue.getBind().getTopic());
            }
            case UNBIND -> {
                named(Verb.MANAGE, queue.getUnbind().getQueue());
                if (facts.topicManagersUnbind()) {
                    alternatives =
                            List.of(Need.named(Verb.MANAGE, queue.getUnbind().getTopic()));
                }
            }
            case DEFINE_TOPIC -> named(Verb.MANAGE, queue.getDefineTopic().getName());
            case RECEIVE -> read(queue.getReceive().getQueue());
            case ACCEPT_RESTORE -> all.add(Need.cluster(Verb.OPERATE));
            case CHANGE_NOT_SET -> {}
        }
    }

    private void define(QueueSpec spec) {
        named(Verb.MANAGE, spec.getName());
        if (!spec.getDeadLetterQueue().isEmpty()) {
            named(Verb.MANAGE, spec.getDeadLetterQueue());
            // Its messages can be read there: a bound of one message is enough to send them all.
            read(spec.getName());
        }
    }
}
