package io.ratiskv.server.command;

import com.google.protobuf.ByteString;

/** Finds the idempotency key of a command, whichever kind it is. */
public final class IdempotentCommands {
    private IdempotentCommands() {}

    /** Returns the empty string if the command has none. */
    public static ByteString keyOf(Command command) {
        return switch (command.getBodyCase()) {
            case TXN -> command.getTxn().getIdempotencyKeyBytes();
            case QUEUE -> command.getQueue().getIdempotencyKeyBytes();
            case LEASE_GRANT -> command.getLeaseGrant().getIdempotencyKeyBytes();
            case LEASE_REVOKE -> command.getLeaseRevoke().getIdempotencyKeyBytes();
            case PROTECT -> command.getProtect().getIdempotencyKeyBytes();
            case PUT,
                    DELETE_RANGE,
                    COMMIT,
                    COMPACT,
                    LEASE_KEEP_ALIVE,
                    OPEN_SESSION,
                    CLOSE_SESSION,
                    CONSUMER,
                    ACCESS,
                    DENIED,
                    BODY_NOT_SET -> ByteString.EMPTY;
        };
    }

    /** Whether the command has a key and is no transaction. */
    public static boolean hasKeyOutsideTransaction(Command command) {
        return !command.hasTxn() && !keyOf(command).isEmpty();
    }
}
