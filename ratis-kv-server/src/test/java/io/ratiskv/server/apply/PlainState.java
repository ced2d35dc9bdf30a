package io.ratiskv.server.apply;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.AddRequest;
import io.ratiskv.protocol.AddResponse;
import io.ratiskv.protocol.CommitRequest;
import io.ratiskv.protocol.Compare;
import io.ratiskv.protocol.DeleteRangeRequest;
import io.ratiskv.protocol.DeleteRangeResponse;
import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.Fence;
import io.ratiskv.protocol.KeyRange;
import io.ratiskv.protocol.KeyValue;
import io.ratiskv.protocol.LeaseGrantRequest;
import io.ratiskv.protocol.LeaseGrantResponse;
import io.ratiskv.protocol.LeaseRevokeResponse;
import io.ratiskv.protocol.Operation;
import io.ratiskv.protocol.OperationResult;
import io.ratiskv.protocol.PutRequest;
import io.ratiskv.protocol.PutResponse;
import io.ratiskv.protocol.RangeRequest;
import io.ratiskv.protocol.RangeResponse;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.TxnRequest;
import io.ratiskv.protocol.TxnResponse;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.command.CommandBatch;
import io.ratiskv.server.command.CommandLimits;
import io.ratiskv.server.command.CommandValidator;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;

/**
 * A reference model of the replicated state, without regard to memory or time. Responses are formatted by
 * {@link Answers}.
 */
final class PlainState {
    final PlainKeys keys = new PlainKeys();
    private final PlainSessions sessions = new PlainSessions();
    private final PlainLeases leases = new PlainLeases();
    private final PlainFences fences = new PlainFences();
    /** The log time at which each state with a time to live is due. */
    private final Map<KeyValue, Long> deadlines = new HashMap<>();

    private long logTime;
    private boolean numbersGrants;
    private boolean checksTokens;
    private boolean checksLocks;

    private static final class Refused extends RuntimeException {
        private static final long serialVersionUID = 1L;
        private final transient Error error;

        Refused(Error.Builder error) {
            this.error = error.build();
        }
    }

    List<String> apply(CommandBatch batch) {
        logTime = Math.max(logTime, batch.getLogTimeMs());
        numbersGrants |= batch.getFormat() >= 4;
        checksTokens |= batch.getFormat() >= 5;
        checksLocks |= batch.getFormat() >= 9;
        sessions.expire(logTime);
        leases.due(logTime).forEach(this::end);
        keys.begin();
        keys.running().values().removeIf(kv -> kv.getExpiresAtMs() != 0 && deadlines.get(kv) <= logTime);
        keys.commit();
        List<String> answers = new ArrayList<>();
        for (Command command : batch.getCommandsList()) {
            answers.add(apply(command));
        }
        return answers;
    }

    private String apply(Command command) {
        Optional<Error> problem = new CommandValidator(CommandLimits.PROTOCOL).check(command);
        if (problem.isPresent()) {
            return Answers.error(problem.get());
        }
        if (command.hasOpenSession()) {
            return sessions.open(command.getOpenSession(), logTime);
        }
        if (command.hasCloseSession()) {
            return sessions.close(command.getCloseSession());
        }
        if (!command.hasWriteId()) {
            return execute(command);
        }
        PlainSessions.Outcome outcome = sessions.check(command.getWriteId(), logTime);
        if (outcome instanceof PlainSessions.Outcome.First first) {
            return first.answer();
        }
        if (outcome instanceof PlainSessions.Outcome.Refused refused) {
            String field = refused.code() == ErrorCode.INVALID_ARGUMENT ? "write_id.incarnation" : "";
            return Answers.error(
                    Error.newBuilder().setCode(refused.code()).setField(field).build());
        }
        String answer = execute(command);
        sessions.executed(command.getWriteId(), answer);
        return answer;
    }

    private String execute(Command command) {
        keys.begin();
        try {
            for (Fence fence : command.getFencesList()) {
                boolean changesKeys = !command.hasProtect()
                        && !command.hasLeaseGrant()
                        && !command.hasLeaseKeepAlive()
                        && !command.hasLeaseRevoke();
                if (checksTokens && changesKeys && fence.getToken() > keys.revision()) {
                    throw new Refused(
                            Error.newBuilder().setCode(ErrorCode.FENCE_REQUIRED).setKey(fence.getKey()));
                }
            }
            Response.Builder response = Response.newBuilder();
            switch (command.getBodyCase()) {
                case PUT -> response.setPut(put(command.getPut()));
                case DELETE_RANGE -> response.setDeleteRange(delete(command.getDeleteRange()));
                case TXN -> response.setTxn(txn(command.getTxn()));
                case COMMIT -> commit(command.getCommit());
                case COMPACT -> compact(command.getCompact().getRevision());
                case LEASE_GRANT -> response.setLeaseGrant(grant(command.getLeaseGrant()));
                case LEASE_KEEP_ALIVE ->
                    response.setLeaseKeepAlive(leases.keepAlive(command.getLeaseKeepAlive(), logTime));
                case LEASE_REVOKE ->
                    response.setLeaseRevoke(revoke(
                            command.getLeaseRevoke().getId(),
                            command.getLeaseRevoke().getGrant()));
                case PROTECT -> response.setProtect(fences.protect(command.getProtect()));
                default -> throw new AssertionError(command);
            }
            boolean ends = command.hasLeaseRevoke();
            Optional<Error.Builder> denied =
                    ends ? Optional.empty() : fences.check(command.getFencesList(), keys.changedKeys());
            if (denied.isPresent()) {
                throw new Refused(denied.get());
            }
            boolean onLeases = ends || command.hasLeaseGrant() || command.hasLeaseKeepAlive() || command.hasProtect();
            for (Fence fence : checksLocks && !onLeases ? command.getFencesList() : List.<Fence>of()) {
                if (keys.at(keys.revision()).values().stream()
                        .noneMatch(kv -> kv.getCreateRevision() == fence.getToken()
                                && kv.getKey().toStringUtf8().endsWith("/" + kv.getLease()))) {
                    throw new Refused(
                            Error.newBuilder().setCode(ErrorCode.FENCE_STALE).setKey(fence.getKey()));
                }
            }
            if (!ends) {
                fences.seen(command.getFencesList(), keys.changedKeys());
            }
            keys.commit();
            if (command.hasLeaseRevoke()) {
                response.getLeaseRevokeBuilder().setRevision(keys.revision());
            } else if (command.hasCommit()) {
                response.getCommitBuilder().setRevision(keys.revision());
            } else if (command.hasCompact()) {
                response.getCompactBuilder().setRevision(keys.revision()).setCompactRevision(keys.compactRevision);
            }
            return Answers.text(response.build());
        } catch (Refused e) {
            return Answers.error(e.error);
        }
    }

    private LeaseGrantResponse grant(LeaseGrantRequest request) {
        return leases.grant(request, numbersGrants, logTime)
                .orElseThrow(() -> new Refused(Error.newBuilder().setCode(ErrorCode.LEASE_EXISTS)));
    }

    private LeaseRevokeResponse revoke(long id, long grant) {
        if (!leases.isThere(id, grant)) {
            throw new Refused(Error.newBuilder().setCode(ErrorCode.LEASE_NOT_FOUND));
        }
        int before = keys.running().size();
        keys.running().values().removeIf(kv -> kv.getLease() == id);
        leases.end(id);
        return LeaseRevokeResponse.newBuilder()
                .setDeleted(before - keys.running().size())
                .build();
    }

    private void end(long id) {
        keys.begin();
        revoke(id, 0);
        keys.commit();
    }

    private long running() {
        return keys.revision() + (keys.changed() ? 1 : 0);
    }

    private PutResponse put(PutRequest put) {
        KeyValue before = keys.running().get(put.getKey());
        if (before == null && (put.getIgnoreValue() || put.getIgnoreLease())) {
            throw new Refused(
                    Error.newBuilder().setCode(ErrorCode.KEY_NOT_FOUND).setKey(put.getKey()));
        }
        long lease = put.getIgnoreLease() && before != null ? before.getLease() : put.getLease();
        if (lease != 0 && !leases.exists(lease)) {
            throw new Refused(Error.newBuilder().setCode(ErrorCode.LEASE_NOT_FOUND));
        }
        long revision = keys.revision() + 1;
        KeyValue.Builder after = KeyValue.newBuilder()
                .setKey(put.getKey())
                .setValue(put.getIgnoreValue() && before != null ? before.getValue() : put.getValue())
                .setModRevision(revision)
                .setCreateRevision(before == null ? revision : before.getCreateRevision())
                .setVersion(before == null ? 1 : before.getVersion() + 1)
                .setLease(lease);
        if (put.getTtlMs() != 0) {
            long ticks = -Math.floorDiv(-(logTime + put.getTtlMs()), ExpiringKeys.TICK_MILLIS);
            // The entries of this model have no wall clock.
            deadlines.put(after.setExpiresAtMs(put.getTtlMs()).build(), ticks * ExpiringKeys.TICK_MILLIS);
        } else if (put.getIgnoreLease() && before != null && before.getExpiresAtMs() != 0) {
            deadlines.put(after.setExpiresAtMs(before.getExpiresAtMs()).build(), deadlines.get(before));
        }
        keys.running().put(put.getKey(), after.build());
        PutResponse.Builder response = PutResponse.newBuilder().setRevision(revision);
        if (put.getPrevKv() && before != null) {
            response.setPrevKv(before);
        }
        return response.build();
    }

    private AddResponse add(AddRequest add) {
        KeyValue before = keys.running().get(add.getKey());
        String text = before == null ? "0" : before.getValue().toStringUtf8();
        Error.Builder error = Error.newBuilder().setKey(add.getKey());
        if (!text.matches("[+-]?[0-9]+") || new BigInteger(text).bitLength() > 63) {
            throw new Refused(error.setCode(ErrorCode.NOT_A_NUMBER));
        }
        BigInteger sum = new BigInteger(text).add(BigInteger.valueOf(add.getDelta()));
        error.setActual(Long.parseLong(text));
        if (sum.bitLength() > 63) {
            throw new Refused(error.setCode(ErrorCode.OVERFLOW));
        }
        if (add.hasMin() && sum.longValue() < add.getMin()) {
            throw new Refused(error.setCode(ErrorCode.OUT_OF_BOUNDS).setLimit(add.getMin()));
        }
        if (add.hasMax() && sum.longValue() > add.getMax()) {
            throw new Refused(error.setCode(ErrorCode.OUT_OF_BOUNDS).setLimit(add.getMax()));
        }
        PutResponse written = put(PutRequest.newBuilder()
                .setKey(add.getKey())
                .setValue(ByteString.copyFromUtf8(sum.toString()))
                .setIgnoreLease(before != null)
                .setTtlMs(before == null ? add.getTtlMs() : 0)
                .build());
        return AddResponse.newBuilder()
                .setRevision(written.getRevision())
                .setValue(sum.longValue())
                .build();
    }

    private DeleteRangeResponse delete(DeleteRangeRequest delete) {
        NavigableMap<ByteString, KeyValue> found = PlainKeys.in(keys.running(), delete.getKey(), delete.getRangeEnd());
        DeleteRangeResponse.Builder response = DeleteRangeResponse.newBuilder().setDeleted(found.size());
        if (delete.getPrevKv()) {
            response.addAllPrevKvs(found.values());
        }
        found.clear();
        return response.setRevision(running()).build();
    }

    private RangeResponse range(RangeRequest range) {
        long revision = range.getRevision();
        if (revision == 0) {
            return PlainKeys.range(keys.running(), range, running());
        }
        requireReadable(revision);
        return PlainKeys.range(keys.at(revision), range, revision);
    }

    private TxnResponse txn(TxnRequest txn) {
        boolean succeeded = txn.getCompareList().stream().allMatch(this::holds);
        TxnResponse.Builder response = TxnResponse.newBuilder().setSucceeded(succeeded);
        for (Operation operation : succeeded ? txn.getSuccessList() : txn.getFailureList()) {
            response.addResults(operation(operation));
        }
        return response.setRevision(running()).build();
    }

    private OperationResult operation(Operation operation) {
        OperationResult.Builder result = OperationResult.newBuilder();
        return switch (operation.getOperationCase()) {
            case RANGE -> result.setRange(range(operation.getRange())).build();
            case PUT -> result.setPut(put(operation.getPut())).build();
            case DELETE_RANGE ->
                result.setDeleteRange(delete(operation.getDeleteRange())).build();
            case ADD -> result.setAdd(add(operation.getAdd())).build();
            case TXN -> result.setTxn(txn(operation.getTxn())).build();
            case SEND, SETTLE, OPERATION_NOT_SET -> throw new AssertionError(operation);
        };
    }

    private boolean holds(Compare compare) {
        if (compare.getRangeEnd().isEmpty() && !keys.running().containsKey(compare.getKey())) {
            return compare.getTarget() != Compare.Target.VALUE && holds(compare, Long.compare(0, compare.getNumber()));
        }
        return PlainKeys.in(keys.running(), compare.getKey(), compare.getRangeEnd()).values().stream()
                .allMatch(kv -> holds(compare, order(compare, kv)));
    }

    private static int order(Compare compare, KeyValue kv) {
        return switch (compare.getTarget()) {
            case VERSION -> Long.compare(kv.getVersion(), compare.getNumber());
            case CREATE -> Long.compare(kv.getCreateRevision(), compare.getNumber());
            case MOD -> Long.compare(kv.getModRevision(), compare.getNumber());
            case LEASE -> Long.compare(kv.getLease(), compare.getNumber());
            default -> ByteString.unsignedLexicographicalComparator().compare(kv.getValue(), compare.getValue());
        };
    }

    private static boolean holds(Compare compare, int order) {
        return switch (compare.getResult()) {
            case EQUAL -> order == 0;
            case NOT_EQUAL -> order != 0;
            case GREATER -> order > 0;
            default -> order < 0;
        };
    }

    private void commit(CommitRequest commit) {
        if (commit.getReadsCount() > 0) {
            requireReadable(commit.getReadRevision());
        }
        for (KeyRange read : commit.getReadsList()) {
            NavigableMap<ByteString, Long> changed =
                    keys.changedSince(commit.getReadRevision(), read.getKey(), read.getRangeEnd());
            if (!changed.isEmpty()) {
                throw new Refused(Error.newBuilder()
                        .setCode(ErrorCode.CONFLICT)
                        .setKey(changed.firstKey())
                        .setRevision(changed.firstEntry().getValue()));
            }
        }
        commit.getWritesList().forEach(this::operation);
    }

    private void compact(long revision) {
        if (revision <= keys.compactRevision) {
            throw new Refused(Error.newBuilder().setCode(ErrorCode.COMPACTED).setRevision(keys.compactRevision));
        }
        if (revision > keys.revision()) {
            throw new Refused(
                    Error.newBuilder().setCode(ErrorCode.FUTURE_REVISION).setRevision(keys.revision()));
        }
        keys.compactRevision = revision;
    }

    private void requireReadable(long revision) {
        if (revision > keys.revision()) {
            throw new Refused(
                    Error.newBuilder().setCode(ErrorCode.FUTURE_REVISION).setRevision(keys.revision()));
        }
        if (revision < keys.compactRevision) {
            throw new Refused(Error.newBuilder().setCode(ErrorCode.COMPACTED).setRevision(keys.compactRevision));
        }
    }
}
