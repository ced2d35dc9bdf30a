package io.ratiskv.server.access;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.Grant;
import io.ratiskv.protocol.Grant.Verb;
import io.ratiskv.server.command.RangeMessages;
import io.ratiskv.server.mvcc.KeyInterval;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * A permission that a request requires or a role grants: a verb over a range. Cluster-wide verbs have the whole range.
 *
 * @param range of keys, or of names of queues and topics
 * @param isNamed whether the request names the range; if not, a refusal does not reveal it either
 * @param reason why the request requires it, for the refusal; empty if that is evident
 */
public record Need(Verb verb, KeyInterval range, boolean isNamed, String reason) {
    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);
    private static final KeyInterval EVERYTHING = RangeMessages.interval(ZERO, ZERO);
    private static final String WITHHELD = "; the queue is withheld, because the user who bound it to that topic has"
            + " lost this grant. Restore the grant while the binding exists, repeat 'kvctl topic bind' as a user who"
            + " has it, or unbind and empty the queue and its dead-letter queue";

    Need(Verb verb, KeyInterval range) {
        this(verb, range, true, "");
    }

    static Need of(Verb verb, ByteString key, ByteString rangeEnd) {
        return new Need(verb, RangeMessages.interval(key, rangeEnd));
    }

    /** Over one queue or topic. */
    static Need named(Verb verb, String name) {
        return of(verb, ByteString.copyFromUtf8(name), ByteString.EMPTY);
    }

    /** Over the queue of a consumer or message, which the request names by number. */
    static Need receiveFrom(String queue) {
        return new Need(Verb.RECEIVE, named(Verb.RECEIVE, queue).range(), false, "");
    }

    /** To read the messages of a queue: over the queue, and over the topics for which it is withheld. */
    static List<Need> toRead(String queue, StateFacts facts) {
        return Stream.concat(
                        Stream.of(named(Verb.RECEIVE, queue)),
                        facts.withheldTopics(queue).stream()
                                .map(topic -> new Need(
                                        Verb.RECEIVE, named(Verb.RECEIVE, topic).range(), true, WITHHELD)))
                .toList();
    }

    static Need cluster(Verb verb) {
        return new Need(verb, EVERYTHING);
    }

    /** @param grant valid, see {@code CommandValidator} */
    static Need of(Grant grant) {
        return hasRange(grant.getVerb())
                ? of(grant.getVerb(), grant.getKey(), grant.getRangeEnd())
                : cluster(grant.getVerb());
    }

    Grant toGrant() {
        Grant.Builder grant = Grant.newBuilder().setVerb(verb);
        byte[] end = range.to();
        if (hasRange(verb)) {
            grant.setKey(ByteString.copyFrom(range.from())).setRangeEnd(end == null ? ZERO : ByteString.copyFrom(end));
        }
        return grant.build();
    }

    /** As messages and tools name it. */
    static String word(Verb verb) {
        return verb.name().toLowerCase(Locale.ROOT);
    }

    /** Whether it is granted over ranges; else over the whole cluster. */
    public static boolean hasRange(Verb verb) {
        return switch (verb) {
            case READ, WRITE, SEND, RECEIVE, MANAGE -> true;
            case OBSERVE, OPERATE, BACKUP, ADMIN, VERB_UNSPECIFIED, UNRECOGNIZED -> false;
        };
    }
}
