package io.ratiskv.server.access;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.CommitRequest;
import io.ratiskv.protocol.Compare;
import io.ratiskv.protocol.DeleteRangeRequest;
import io.ratiskv.protocol.Grant.Verb;
import io.ratiskv.protocol.KeyRange;
import io.ratiskv.protocol.Operation;
import io.ratiskv.protocol.PutRequest;
import io.ratiskv.protocol.RangeRequest;
import io.ratiskv.protocol.TxnRequest;
import io.ratiskv.server.command.Command;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * A random command, with everything that it reads or writes. That is recorded as each part is generated, not derived
 * from the command afterwards.
 */
final class RandomRequest {
    /** Keys that the command could read or write. */
    record Touch(Verb verb, ByteString key, ByteString end) {}

    private final Random random;
    final List<Touch> touches = new ArrayList<>();
    final Command command;

    RandomRequest(Random random) {
        this.random = random;
        Command.Builder made = Command.newBuilder();
        switch (random.nextInt(5)) {
            case 0 -> made.setPut(put());
            case 1 -> made.setDeleteRange(delete());
            case 2 -> made.setCommit(commit());
            default -> made.setTxn(txn(0));
        }
        command = made.build();
    }

    private void touch(Verb verb, ByteString key, ByteString end) {
        touches.add(new Touch(verb, key, end));
    }

    private PutRequest put() {
        PutRequest.Builder put = PutRequest.newBuilder().setKey(RandomGrants.key(random));
        touch(Verb.WRITE, put.getKey(), ByteString.EMPTY);
        if (random.nextInt(4) == 0) {
            put.setPrevKv(true);
            touch(Verb.READ, put.getKey(), ByteString.EMPTY);
        }
        return put.build();
    }

    private DeleteRangeRequest delete() {
        ByteString key = RandomGrants.key(random);
        ByteString end = RandomGrants.end(random, key);
        touch(Verb.WRITE, key, end);
        boolean previous = random.nextInt(4) == 0;
        if (previous) {
            touch(Verb.READ, key, end);
        }
        return DeleteRangeRequest.newBuilder()
                .setKey(key)
                .setRangeEnd(end)
                .setPrevKv(previous)
                .build();
    }

    private RangeRequest range() {
        ByteString key = RandomGrants.key(random);
        ByteString end = RandomGrants.end(random, key);
        touch(Verb.READ, key, end);
        return RangeRequest.newBuilder().setKey(key).setRangeEnd(end).build();
    }

    private CommitRequest commit() {
        CommitRequest.Builder commit = CommitRequest.newBuilder();
        for (int i = random.nextInt(3); i > 0; i--) {
            ByteString key = RandomGrants.key(random);
            ByteString end = RandomGrants.end(random, key);
            touch(Verb.READ, key, end);
            commit.addReads(KeyRange.newBuilder().setKey(key).setRangeEnd(end));
        }
        for (int i = random.nextInt(3); i > 0; i--) {
            commit.addWrites(
                    random.nextBoolean()
                            ? Operation.newBuilder().setPut(put())
                            : Operation.newBuilder().setDeleteRange(delete()));
        }
        return commit.build();
    }

    private TxnRequest txn(int depth) {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (int i = random.nextInt(2); i > 0; i--) {
            ByteString key = RandomGrants.key(random);
            ByteString end = RandomGrants.end(random, key);
            touch(Verb.READ, key, end);
            txn.addCompare(Compare.newBuilder().setKey(key).setRangeEnd(end));
        }
        for (int i = random.nextInt(3); i > 0; i--) {
            txn.addSuccess(operation(depth));
        }
        for (int i = random.nextInt(2); i > 0; i--) {
            txn.addFailure(operation(depth));
        }
        return txn.build();
    }

    private Operation operation(int depth) {
        Operation.Builder operation = Operation.newBuilder();
        switch (random.nextInt(depth < 3 ? 5 : 3)) {
            case 0 -> operation.setPut(put());
            case 1 -> operation.setRange(range());
            case 2 -> operation.setDeleteRange(delete());
            default -> operation.setTxn(txn(depth + 1));
        }
        return operation.build();
    }
}
