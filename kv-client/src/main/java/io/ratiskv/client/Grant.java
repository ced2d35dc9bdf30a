package io.ratiskv.client;

import io.ratiskv.client.internal.local.EmptyPrefix;
import java.util.Optional;

/**
 * A permission of a role. Grants are additive; there are no deny rules.
 *
 * @param range the keys, or the names of queues and topics, that the grant covers; empty for a cluster-wide verb
 */
public record Grant(Verb verb, Optional<KeyRange> range) {
    /** The operations that a grant allows. */
    public enum Verb {
        /** Read and watch keys. */
        READ(true),
        /** Put, delete and protect keys. */
        WRITE(true),
        /** Send to queues and topics. */
        SEND(true),
        /** Consume and inspect the messages of queues. */
        RECEIVE(true),
        /** Define, pause, purge, bind and delete queues. */
        MANAGE(true),
        /** Read metrics, state hashes, and the lists of watches, leases and queues. */
        OBSERVE(false),
        /** Compact history, take snapshots and change the membership. */
        OPERATE(false),
        /** Save backups, which contain all data. */
        BACKUP(false),
        /** Do everything, including managing users and roles. */
        ADMIN(false),
        /** A verb that this version of the client does not know, and therefore cannot grant. */
        OTHER(false);

        private final boolean ranged;

        Verb(boolean ranged) {
            this.ranged = ranged;
        }

        /** Returns whether this verb is granted on a range, as opposed to the whole cluster. */
        public boolean isRanged() {
            return ranged;
        }
    }

    public Grant {
        if (verb.isRanged() != range.isPresent()) {
            throw new InvalidArgumentException(
                    "grant.range",
                    verb + (range.isPresent() ? " applies to the whole cluster and takes no range" : " needs a range"));
        }
        range.ifPresent(keys -> EmptyPrefix.refuse(keys.start(), keys.end(), "grant.range", "grant"));
    }

    /** Returns a grant on a range of keys, or of queue and topic names. */
    public static Grant of(Verb verb, KeyRange range) {
        return new Grant(verb, Optional.of(range));
    }

    /** Returns a cluster-wide grant. */
    public static Grant of(Verb verb) {
        return new Grant(verb, Optional.empty());
    }
}
