package io.ratiskv.server.access;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.AccessQueryRequest;
import io.ratiskv.protocol.Grant.Verb;
import io.ratiskv.protocol.LeaseTimeToLiveRequest;
import io.ratiskv.protocol.MembershipRequest;
import io.ratiskv.protocol.RangeRequest;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.WaiterSelector;
import io.ratiskv.protocol.WatchRequest;
import io.ratiskv.server.access.Needs.From;
import io.ratiskv.server.command.RangeMessages;
import io.ratiskv.server.mvcc.KeyInterval;
import java.util.List;

/**
 * Determines the permissions required by requests that are not replicated. A new kind of request does not compile until
 * it is handled here. {@link CommandNeeds} covers writes.
 */
public final class RequestNeeds {
    private static final Needs ANYBODY = new Needs(From.ANYBODY, List.of());
    private static final Needs LOGIN = new Needs(From.USERS, List.of());
    private static final Needs MEMBER = new Needs(From.MEMBERS, List.of());

    /** With {@code admin}, because only that is enforced while permissions are not required. */
    private static final Needs MEMBER_IN_EVERY_MODE = new Needs(From.MEMBERS, List.of(Need.cluster(Verb.ADMIN)));

    private RequestNeeds() {}

    /** @param request valid by itself, and no write */
    public static Needs of(Request request, StateFacts facts) {
        return switch (request.getBodyCase()) {
            case RANGE -> of(request.getRange());
            case WATCH -> of(request.getWatch());
            case LEASE_TIME_TO_LIVE -> keysOf(request.getLeaseTimeToLive(), facts);
            case PEEK -> receive(request.getPeek().getQueue(), facts);
            case TAKE -> {
                if (!request.getTake().getQueue().isEmpty()) {
                    yield receive(request.getTake().getQueue(), facts);
                }
                String queue = facts.queueOfConsumer(request.getTake().getConsumer());
                yield queue == null ? LOGIN : new Needs(From.USERS, List.of(Need.receiveFrom(queue)));
            }
            case QUEUE_STATUS -> queueStatus(request.getQueueStatus().getQueue());
            // Visibility selects the entries.
            case WATCH_LIST, LEASE_LIST, PROTECTED_RANGES, QUEUE_LIST -> LOGIN;
            case TOPIC_LIST -> topicList(request.getTopicList().getTopic());
            // It names no key, and every response already reveals the revision.
            case REVISION_TIMES -> LOGIN;
            // A reservation covers only the keys that the user may write.
            case RESERVATION -> LOGIN;
            case HASH -> request.getHash().hasComparison() ? MEMBER : cluster(Verb.OBSERVE);
            case SNAPSHOT -> cluster(Verb.OPERATE);
            case MEMBERSHIP -> membership(request.getMembership());
            case SESSION_LIST -> cluster(Verb.ADMIN);
            case BACKUP -> cluster(Verb.BACKUP);
            case ACCESS_QUERY -> query(request.getAccessQuery());
            // A session belongs to the user who opened it, and a watch to its connection.
            case RESOLVE, WATCH_CONTROL, IDENTIFY -> LOGIN;
            case STATUS -> request.getStatus().getFigures() ? cluster(Verb.OBSERVE) : LOGIN;
            case TERM, READ_INDEX -> MEMBER;
            // The member at the other end checks each request that arrives through a tunnel.
            case HELLO, LOGIN, CANCEL, TUNNEL, BODY_NOT_SET -> ANYBODY;
            case PUT,
                    DELETE_RANGE,
                    TXN,
                    COMMIT,
                    COMPACT,
                    OPEN_SESSION,
                    CLOSE_SESSION,
                    LEASE_GRANT,
                    LEASE_KEEP_ALIVE,
                    LEASE_REVOKE,
                    PROTECT,
                    CONSUMER,
                    QUEUE,
                    ACCESS -> throw new IllegalArgumentException("a write: " + request.getBodyCase());
        };
    }

    private static Needs of(RangeRequest range) {
        return range.getWaiters().getAnonymous()
                ? javaWaiters(range.getWaiters())
                : read(range.getKey(), range.getRangeEnd());
    }

    /** The permissions required to open a watch, and to keep it open. */
    public static Needs of(WatchRequest watch) {
        return watch.getWaiters().getAnonymous()
                ? javaWaiters(watch.getWaiters())
                : read(watch.getKey(), watch.getRangeEnd());
    }

    /** A user who may read the Java waiters of a name may learn when other waiters join and leave. */
    private static Needs javaWaiters(WaiterSelector waiters) {
        return waiters.getElection()
                ? new Needs(From.USERS, List.of(readUnder(waiters, "/c")))
                : new Needs(From.USERS, List.of(readUnder(waiters, "/q")), List.of(readUnder(waiters, "/rw/w")));
    }

    private static Need readUnder(WaiterSelector waiters, String directory) {
        // '0' follows '/'.
        return Need.of(
                Verb.READ,
                RangeMessages.keyUnder(waiters, directory + "/"),
                RangeMessages.keyUnder(waiters, directory + "0"));
    }

    /** The permissions required to read or watch these keys. */
    public static Needs read(ByteString key, ByteString rangeEnd) {
        return new Needs(From.USERS, List.of(Need.of(Verb.READ, key, rangeEnd)));
    }

    private static Needs receive(String queue, StateFacts facts) {
        return new Needs(From.USERS, Need.toRead(queue, facts));
    }

    private static Needs queueStatus(String queue) {
        return new Needs(
                From.USERS,
                List.of(Need.cluster(Verb.OBSERVE)),
                List.of(Need.named(Verb.MANAGE, queue), Need.named(Verb.RECEIVE, queue)));
    }

    /** A sender can learn the same from the result of a message. Visibility selects the entries of the list. */
    private static Needs topicList(String topic) {
        return topic.isEmpty() ? LOGIN : new Needs(From.USERS, List.of(Need.named(Verb.SEND, topic)));
    }

    private static Needs cluster(Verb verb) {
        return new Needs(From.USERS, List.of(Need.cluster(verb)));
    }

    private static Needs keysOf(LeaseTimeToLiveRequest lease, StateFacts facts) {
        return lease.getKeys()
                ? new Needs(
                        From.USERS,
                        facts.keysOfLease(lease.getId()).stream()
                                .map(key -> new Need(Verb.READ, KeyInterval.single(key)))
                                .toList())
                : LOGIN;
    }

    private static Needs membership(MembershipRequest membership) {
        return switch (membership.getChangeCase()) {
            case ADD, REMOVE, REPLACE, MOVE_LEADER, CHANGE_NOT_SET -> cluster(Verb.OPERATE);
            case READMIT -> MEMBER;
        };
    }

    private static Needs query(AccessQueryRequest query) {
        return switch (query.getQuestionCase()) {
            case STATUS, QUOTAS, CURRENT_SALT_OF, QUESTION_NOT_SET -> LOGIN;
            case USERS_AFTER, ROLES_AFTER, CERTIFICATES_AFTER, USER_REVOCATIONS_AFTER, RETAINED_PASSWORDS_AFTER, TEST ->
                cluster(Verb.ADMIN);
            case SALT_OF, IDENTITIES -> MEMBER_IN_EVERY_MODE;
        };
    }
}
