package io.ratiskv.server.transport;

import io.ratiskv.protocol.Request;
import java.util.Locale;

/** Groups requests for latency metrics. Requests of one kind take a similar path, and so a similar time. */
public enum RequestKind {
    WRITE,
    READ,
    LEASE,
    SESSION,
    /** Requests about open watches; how long these stay open is not measured. */
    WATCH,
    /** Requests of consumers for messages; the time that they wait for messages is not measured. */
    TAKE,
    /** Requests of conflicting transactions for their reservation; the time that they wait for it is not measured. */
    RESERVATION,
    /** Requests from other members, outside Raft. */
    MEMBER,
    ADMIN;

    private final String label = name().toLowerCase(Locale.ROOT);

    static RequestKind of(Request request) {
        return switch (request.getBodyCase()) {
            case PUT, DELETE_RANGE, TXN, COMMIT, COMPACT, PROTECT, CONSUMER, QUEUE, ACCESS -> WRITE;
            case RANGE,
                    RESOLVE,
                    LEASE_TIME_TO_LIVE,
                    LEASE_LIST,
                    PROTECTED_RANGES,
                    QUEUE_LIST,
                    QUEUE_STATUS,
                    PEEK,
                    REVISION_TIMES,
                    TOPIC_LIST -> READ;
            case LEASE_GRANT, LEASE_KEEP_ALIVE, LEASE_REVOKE -> LEASE;
            case OPEN_SESSION, CLOSE_SESSION -> SESSION;
            case WATCH, WATCH_CONTROL -> WATCH;
            case TAKE -> TAKE;
            case RESERVATION -> RESERVATION;
            case TERM, READ_INDEX -> MEMBER;
            case STATUS,
                    HASH,
                    SNAPSHOT,
                    WATCH_LIST,
                    SESSION_LIST,
                    IDENTIFY,
                    MEMBERSHIP,
                    BACKUP,
                    ACCESS_QUERY,
                    HELLO,
                    LOGIN,
                    CANCEL,
                    TUNNEL,
                    BODY_NOT_SET -> ADMIN;
        };
    }

    /** Returns whether requests of this kind go through the Raft log, where their stages are measured. */
    public boolean isLogged() {
        return this == WRITE || this == LEASE || this == SESSION;
    }

    /** Returns the name of this kind in metrics and logs. */
    public String label() {
        return label;
    }
}
