package io.ratiskv.server.audit;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.AccessRequest;
import io.ratiskv.protocol.AccessResponse;
import io.ratiskv.protocol.DeleteRangeRequest;
import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.Grant;
import io.ratiskv.protocol.NewUser;
import io.ratiskv.protocol.Operation;
import io.ratiskv.protocol.OperationResult;
import io.ratiskv.protocol.PasswordVerifier;
import io.ratiskv.protocol.PutRequest;
import io.ratiskv.protocol.PutResponse;
import io.ratiskv.protocol.RangeRequest;
import io.ratiskv.protocol.RangeResponse;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.RoleGrants;
import io.ratiskv.protocol.TxnRequest;
import io.ratiskv.protocol.TxnResponse;
import io.ratiskv.server.audit.AuditEvent.Actor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which requests and responses are recorded in the audit log, and with which fields. */
final class RequestAuditTest {
    private static final String SECRET = "canary";

    @TempDir
    Path directory;

    @Test
    void a_transaction_is_recorded_with_the_writes_of_its_executed_branch_and_without_values() throws Exception {
        Request txn = Request.newBuilder()
                .setTxn(TxnRequest.newBuilder()
                        .addSuccess(put("not/run"))
                        .addFailure(put("a"))
                        .addFailure(Operation.newBuilder()
                                .setTxn(TxnRequest.newBuilder()
                                        .addSuccess(put("b"))
                                        .addFailure(put("not/run"))))
                        .addFailure(Operation.newBuilder()
                                .setDeleteRange(DeleteRangeRequest.newBuilder()
                                        .setKey(ByteString.copyFromUtf8("c"))
                                        .setRangeEnd(ByteString.copyFromUtf8("d")))))
                .build();
        Response answer = Response.newBuilder()
                .setTxn(TxnResponse.newBuilder()
                        .setRevision(9)
                        .addResults(OperationResult.getDefaultInstance())
                        .addResults(OperationResult.newBuilder()
                                .setTxn(TxnResponse.newBuilder()
                                        .setSucceeded(true)
                                        .addResults(OperationResult.getDefaultInstance())))
                        .addResults(OperationResult.getDefaultInstance()))
                .build();
        List<String> lines = recorded(AuditLevel.WRITES, txn, answer);
        assertThat(lines).hasSize(3);
        assertThat(lines.get(0)).contains("\"user\":\"ann\"", "\"request\":\"put\"", "\"key\":\"a\"", "\"revision\":9");
        assertThat(lines.get(1)).contains("\"key\":\"b\"");
        assertThat(lines.get(2)).contains("\"request\":\"delete_range\"", "\"key\":\"c\"", "\"range_end\":\"d\"");
        assertThat(String.join("", lines)).doesNotContain("not/run", SECRET);
    }

    @Test
    void a_read_is_recorded_only_if_permission_is_denied_and_names_the_verb_and_key() throws Exception {
        Request range = Request.newBuilder()
                .setRange(RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")))
                .build();
        Response denied = Response.newBuilder()
                .setError(Error.newBuilder()
                        .setCode(ErrorCode.PERMISSION_DENIED)
                        .setField("read")
                        .setKey(ByteString.copyFromUtf8("a")))
                .build();
        assertThat(recorded(AuditLevel.CHANGES, range, denied))
                .singleElement()
                .asString()
                .contains(
                        "\"request\":\"range\"",
                        "\"detail\":\"read\"",
                        "\"key\":\"a\"",
                        "\"outcome\":\"permission_denied\"");
        Response allowed = Response.newBuilder()
                .setRange(RangeResponse.newBuilder().setRevision(7))
                .build();
        assertThat(recorded(AuditLevel.WRITES, range, allowed)).isEmpty();
        Response leaderless = Response.newBuilder()
                .setError(Error.newBuilder().setCode(ErrorCode.NO_LEADER))
                .build();
        assertThat(recorded(AuditLevel.WRITES, range, leaderless)).isEmpty();
    }

    @Test
    void a_new_user_is_recorded_with_roles_and_without_the_password_verifier() throws Exception {
        PasswordVerifier verifier = PasswordVerifier.newBuilder()
                .setStoredKey(ByteString.copyFromUtf8(SECRET))
                .build();
        Request add = Request.newBuilder()
                .setAccess(AccessRequest.newBuilder()
                        .setAddUser(NewUser.newBuilder()
                                .setName("bob")
                                .addRoles("orders")
                                .setPassword(verifier)))
                .build();
        assertThat(recorded(AuditLevel.CHANGES, add, done()))
                .singleElement()
                .asString()
                .contains(
                        "\"request\":\"add_user\"", "\"target\":\"bob\"", "\"detail\":\"orders\"", "\"outcome\":\"ok\"")
                .doesNotContain(SECRET);
    }

    @Test
    void each_grant_is_recorded_with_its_range() throws Exception {
        RoleGrants grants = RoleGrants.newBuilder()
                .setRole("orders")
                .addGrants(Grant.newBuilder().setVerb(Grant.Verb.READ).setKey(ByteString.copyFromUtf8("o/")))
                .addGrants(Grant.newBuilder().setVerb(Grant.Verb.OPERATE))
                .build();
        Request grant = Request.newBuilder()
                .setAccess(AccessRequest.newBuilder().setGrant(grants))
                .build();
        assertThat(recorded(AuditLevel.CHANGES, grant, done()))
                .hasSize(2)
                .first()
                .asString()
                .contains("\"request\":\"grant\"", "\"target\":\"orders\"", "\"detail\":\"read\"", "\"key\":\"o/\"");
    }

    @Test
    void successful_writes_are_recorded_only_at_level_writes() throws Exception {
        Request put = Request.newBuilder().setPut(put("a").getPut()).build();
        Response done = Response.newBuilder()
                .setPut(PutResponse.newBuilder().setRevision(3))
                .build();
        assertThat(recorded(AuditLevel.CHANGES, put, done)).isEmpty();
        assertThat(recorded(AuditLevel.WRITES, put, done)).hasSize(1);
        assertThat(recorded(AuditLevel.OFF, put, done)).isEmpty();
    }

    @Test
    void a_response_with_an_unaudited_error_is_neither_fully_parsed_nor_recorded() throws Exception {
        // Parsing this completely would fail.
        byte[] conflict = Response.newBuilder()
                .setError(Error.newBuilder().setCode(ErrorCode.CONFLICT).setMessage("x"))
                .build()
                .toByteArray();
        conflict[conflict.length - 1] = (byte) 0xff;
        AuditLog log = AuditLog.open(AuditLevel.CHANGES, directory);
        new RequestAudit(log)
                .answered(
                        () -> {
                            throw new AssertionError("nobody asks who it was");
                        },
                        Request.BodyCase.PUT,
                        null,
                        conflict);
        log.close();
        assertThat(directory).isEmptyDirectory();
    }

    private static Operation put(String key) {
        return Operation.newBuilder()
                .setPut(PutRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(key))
                        .setValue(ByteString.copyFromUtf8(SECRET)))
                .build();
    }

    private static Response done() {
        return Response.newBuilder()
                .setAccess(AccessResponse.newBuilder().setAccessRevision(1))
                .build();
    }

    private List<String> recorded(AuditLevel level, Request request, Response response)
            throws IOException, InterruptedException {
        Path files = Files.createTempDirectory(directory, "audit");
        AuditLog log = AuditLog.open(level, files);
        RequestAudit audit = new RequestAudit(log);
        audit.answered(
                () -> new Actor(false, "ann", "10.0.0.7"),
                request.getBodyCase(),
                audit.wants(request) ? request : null,
                response.toByteArray());
        log.close();
        List<String> lines = new ArrayList<>();
        for (String name : List.of("audit.jsonl", "refused.jsonl")) {
            if (Files.exists(files.resolve(name))) {
                lines.addAll(Files.readAllLines(files.resolve(name)));
            }
        }
        return lines;
    }
}
