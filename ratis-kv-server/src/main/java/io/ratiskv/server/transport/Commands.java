package io.ratiskv.server.transport;

import io.ratiskv.protocol.Request;
import io.ratiskv.server.command.Command;

/** Converts a write request into the command that is replicated. The command shares the request's messages. */
final class Commands {
    private Commands() {}

    /** Whether the request is one that is replicated. */
    static boolean isWrite(Request request) {
        return RequestKind.of(request).isLogged();
    }

    /** @param user the id of the user in the log */
    static Command of(Request request, long user) {
        Command.Builder command = Command.newBuilder().setUser(user);
        if (request.hasWriteId()) {
            command.setWriteId(request.getWriteId());
        }
        command.addAllFences(request.getFencesList());
        return switch (request.getBodyCase()) {
            case PUT -> command.setPut(request.getPut()).build();
            case DELETE_RANGE ->
                command.setDeleteRange(request.getDeleteRange()).build();
            case TXN -> command.setTxn(request.getTxn()).build();
            case COMMIT -> command.setCommit(request.getCommit()).build();
            case COMPACT -> command.setCompact(request.getCompact()).build();
            case OPEN_SESSION ->
                command.setOpenSession(request.getOpenSession()).build();
            case CLOSE_SESSION ->
                command.setCloseSession(request.getCloseSession()).build();
            case LEASE_GRANT -> command.setLeaseGrant(request.getLeaseGrant()).build();
            case LEASE_KEEP_ALIVE ->
                command.setLeaseKeepAlive(request.getLeaseKeepAlive()).build();
            case LEASE_REVOKE ->
                command.setLeaseRevoke(request.getLeaseRevoke()).build();
            case PROTECT -> command.setProtect(request.getProtect()).build();
            case CONSUMER -> command.setConsumer(request.getConsumer()).build();
            case QUEUE -> command.setQueue(request.getQueue()).build();
            case ACCESS -> command.setAccess(request.getAccess()).build();
            case HELLO,
                    RANGE,
                    RESOLVE,
                    STATUS,
                    IDENTIFY,
                    MEMBERSHIP,
                    BACKUP,
                    HASH,
                    SNAPSHOT,
                    TERM,
                    READ_INDEX,
                    WATCH,
                    WATCH_CONTROL,
                    WATCH_LIST,
                    LEASE_TIME_TO_LIVE,
                    LEASE_LIST,
                    PROTECTED_RANGES,
                    QUEUE_LIST,
                    QUEUE_STATUS,
                    PEEK,
                    REVISION_TIMES,
                    SESSION_LIST,
                    RESERVATION,
                    TOPIC_LIST,
                    TAKE,
                    ACCESS_QUERY,
                    LOGIN,
                    CANCEL,
                    TUNNEL,
                    BODY_NOT_SET -> throw new IllegalArgumentException(request.getBodyCase() + " is not a write");
        };
    }
}
