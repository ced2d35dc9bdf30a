package io.ratiskv.server.audit;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.AccessRequest;
import io.ratiskv.protocol.MembershipRequest;
import io.ratiskv.protocol.Operation;
import io.ratiskv.protocol.OperationResult;
import io.ratiskv.protocol.ProtectRequest;
import io.ratiskv.protocol.QueueRequest;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.RoleGrants;
import io.ratiskv.protocol.SubjectBinding;
import io.ratiskv.protocol.TokenSubject;
import io.ratiskv.protocol.TxnRequest;
import io.ratiskv.protocol.TxnResponse;
import io.ratiskv.server.access.ActiveQuota;
import io.ratiskv.server.audit.AuditEvent.Action;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;

/** Derives the audit log's actions from a request. A transaction yields one action per write in the branch that ran. */
final class AuditedActions {
    private final List<Action> actions = new ArrayList<>();

    private AuditedActions() {}

    static List<Action> of(Request request, Response answer) {
        AuditedActions all = new AuditedActions();
        all.add(request, answer);
        return all.actions;
    }

    private void add(Request request, Response answer) {
        switch (request.getBodyCase()) {
            case PUT -> on("put", request.getPut().getKey(), ByteString.EMPTY);
            case DELETE_RANGE ->
                on(
                        "delete_range",
                        request.getDeleteRange().getKey(),
                        request.getDeleteRange().getRangeEnd());
            case TXN -> {
                if (answer.hasTxn()) {
                    txn(request.getTxn(), answer.getTxn());
                } else {
                    on("txn", answer.getError().getKey(), ByteString.EMPTY);
                }
            }
            case COMMIT -> {
                if (answer.hasCommit()) {
                    request.getCommit()
                            .getWritesList()
                            .forEach(write -> write(write, OperationResult.getDefaultInstance()));
                } else {
                    on("commit", answer.getError().getKey(), ByteString.EMPTY);
                }
            }
            case PROTECT -> {
                ProtectRequest protect = request.getProtect();
                on(protect.getRemove() ? "unprotect" : "protect", protect.getKey(), protect.getRangeEnd());
            }
            case QUEUE -> queue(request.getQueue());
            case LEASE_REVOKE ->
                about("lease_revoke", Long.toString(request.getLeaseRevoke().getId()), "");
            case CLOSE_SESSION ->
                about("close_session", Long.toString(request.getCloseSession().getSessionId()), "");
            case COMPACT ->
                about("compact", "", Long.toString(request.getCompact().getRevision()));
            case MEMBERSHIP -> membership(request.getMembership());
            case ACCESS -> access(request.getAccess());
            default -> about(RequestAudit.word(request.getBodyCase()), "", "");
        }
    }

    private void txn(TxnRequest txn, TxnResponse answer) {
        List<Operation> ran = answer.getSucceeded() ? txn.getSuccessList() : txn.getFailureList();
        for (int i = 0; i < ran.size(); i++) {
            write(ran.get(i), answer.getResults(i));
        }
    }

    private void write(Operation operation, OperationResult result) {
        switch (operation.getOperationCase()) {
            case PUT -> on("put", operation.getPut().getKey(), ByteString.EMPTY);
            case ADD -> on("add", operation.getAdd().getKey(), ByteString.EMPTY);
            case DELETE_RANGE ->
                on(
                        "delete_range",
                        operation.getDeleteRange().getKey(),
                        operation.getDeleteRange().getRangeEnd());
            case TXN -> txn(operation.getTxn(), result.getTxn());
            case SEND ->
                about(
                        "send",
                        operation.getSend().getQueue() + operation.getSend().getTopic(),
                        "");
            case RANGE, SETTLE, OPERATION_NOT_SET -> {
                // These change no keys, and no messages except the consumer's own.
            }
        }
    }

    private void queue(QueueRequest queue) {
        String change = "queue_" + RequestAudit.word(queue.getChangeCase());
        switch (queue.getChangeCase()) {
            case DEFINE -> about(change, queue.getDefine().getName(), "");
            case PAUSE -> about(change, queue.getPause(), "");
            case RESUME -> about(change, queue.getResume(), "");
            case PURGE -> about(change, queue.getPurge(), "");
            case REDRIVE -> about(change, queue.getRedrive(), "");
            case DELETE ->
                about(change, queue.getDelete(), queue.getWithDeadLetterQueue() ? "with_dead_letter_queue" : "");
            case BIND ->
                about(change, queue.getBind().getQueue(), queue.getBind().getTopic());
            case RECEIVE -> about(change, queue.getReceive().getQueue(), "");
            case UNBIND ->
                about(change, queue.getUnbind().getQueue(), queue.getUnbind().getTopic());
            case DEFINE_TOPIC ->
                about(
                        change,
                        queue.getDefineTopic().getName(),
                        RequestAudit.word(queue.getDefineTopic().getUnrouted()));
            case ACCEPT_RESTORE -> about("accept_restore", "", "");
            case CHANGE_NOT_SET -> about(change, "", "");
        }
    }

    private void membership(MembershipRequest membership) {
        String change = "member_" + RequestAudit.word(membership.getChangeCase());
        switch (membership.getChangeCase()) {
            case ADD ->
                about(change, membership.getAdd().getId(), membership.getAdd().getRaftAddress());
            case REMOVE -> about(change, membership.getRemove(), "");
            case REPLACE ->
                about(
                        change,
                        membership.getReplace().getId(),
                        membership.getReplace().getRaftAddress());
            case MOVE_LEADER -> about(change, membership.getMoveLeader(), "");
            case READMIT -> about(change, membership.getReadmit().getId(), "");
            case CHANGE_NOT_SET -> about(change, "", "");
        }
    }

    private void access(AccessRequest access) {
        String change = RequestAudit.word(access.getChangeCase());
        switch (access.getChangeCase()) {
            case ADD_USER ->
                about(
                        change,
                        access.getAddUser().getName(),
                        String.join(",", access.getAddUser().getRolesList()));
            case REMOVE_USER -> about(change, access.getRemoveUser(), "");
            case DISABLE_USER -> about(change, access.getDisableUser(), "");
            case ENABLE_USER -> about(change, access.getEnableUser(), "");
            case SET_PASSWORD ->
                about(
                        change,
                        access.getSetPassword().getUser(),
                        access.getSetPassword().getRetainCurrent() ? "retain_current" : "");
            case DISCARD_RETAINED_PASSWORD -> about(change, access.getDiscardRetainedPassword(), "");
            case REVOKE_USER_CERTIFICATES ->
                about(
                        change,
                        access.getRevokeUserCertificates().getUser(),
                        access.getRevokeUserCertificates().getExceptList().stream()
                                .map(fingerprint -> "except=" + hex(fingerprint))
                                .collect(Collectors.joining(",")));
            case REINSTATE_USER_CERTIFICATES -> about(change, access.getReinstateUserCertificates(), "");
            case ADD_ROLES ->
                about(
                        change,
                        access.getAddRoles().getUser(),
                        String.join(",", access.getAddRoles().getRolesList()));
            case REMOVE_ROLES ->
                about(
                        change,
                        access.getRemoveRoles().getUser(),
                        String.join(",", access.getRemoveRoles().getRolesList()));
            case GRANT -> grants(change, access.getGrant());
            case REVOKE -> grants(change, access.getRevoke());
            case REMOVE_ROLE -> about(change, access.getRemoveRole(), "");
            case REVOKE_CERTIFICATE ->
                about(
                        change,
                        access.getRevokeCertificate().getSubject(),
                        hex(access.getRevokeCertificate().getFingerprint()));
            case FORGET_CERTIFICATE -> about(change, "", hex(access.getForgetCertificate()));
            case ADD_TOKEN_SUBJECT -> binding(change, access.getAddTokenSubject());
            case REMOVE_TOKEN_SUBJECT -> binding(change, access.getRemoveTokenSubject());
            case SET_QUOTA ->
                about(
                        change,
                        ActiveQuota.holder(access.getSetQuota()),
                        RequestAudit.word(access.getSetQuota().getResource()) + "="
                                + access.getSetQuota().getLimit());
            case MODE -> about(change, "", RequestAudit.word(access.getMode()));
            case ISSUE_TOKEN -> about(change, access.getIssueToken().getUser(), "");
            case BEGIN, RENEW_TOKENS, CHANGE_NOT_SET -> about(change, "", "");
        }
    }

    private void binding(String change, SubjectBinding binding) {
        TokenSubject subject = binding.getSubject();
        about(change, binding.getUser(), subject.getIssuer() + " " + subject.getSubject());
    }

    private void grants(String change, RoleGrants role) {
        role.getGrantsList()
                .forEach(grant -> actions.add(new Action(
                        change,
                        role.getRole(),
                        RequestAudit.word(grant.getVerb()),
                        grant.getKey(),
                        grant.getRangeEnd())));
    }

    private static String hex(ByteString bytes) {
        return HexFormat.of().formatHex(bytes.toByteArray());
    }

    private void on(String request, ByteString key, ByteString rangeEnd) {
        actions.add(Action.on(request, key, rangeEnd));
    }

    private void about(String request, String target, String detail) {
        actions.add(Action.on(request, target, detail));
    }
}
