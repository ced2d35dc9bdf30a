package io.ratiskv.client;

import static java.util.Objects.requireNonNull;

/**
 * A limit on one resource for a user, or for all users of a role together.
 *
 * @param limit bytes, messages, or requests per second; at least 1
 */
public record Quota(Holder holder, Resource resource, long limit) {
    /** The resource that a quota limits. */
    public enum Resource {
        /**
         * The current keys and values in the ranges that the holder may write, and the queued messages that it has
         * sent.
         */
        BYTES,
        /** The queued messages that the holder has sent. */
        MESSAGES,
        /** Requests per second at each member. Deletes, acknowledgements and keep-alives do not count. */
        RATE
    }

    /** The user or role that a quota belongs to. */
    public record Holder(Kind kind, String name) {
        /** The kind of holder. Users and roles have separate namespaces. */
        public enum Kind {
            USER,
            ROLE
        }

        public Holder {
            requireNonNull(kind, "kind");
            requireNonNull(name, "name");
        }

        /** Returns the holder for a user. */
        public static Holder user(String name) {
            return new Holder(Kind.USER, name);
        }

        /** Returns the holder for a role. */
        public static Holder role(String name) {
            return new Holder(Kind.ROLE, name);
        }

        /** Returns the kind and the name, such as {@code role orders}. */
        @Override
        public String toString() {
            return (kind == Kind.USER ? "user " : "role ") + name;
        }
    }

    /**
     * Creates a quota.
     *
     * @throws InvalidArgumentException if the limit is less than 1
     */
    public Quota {
        requireNonNull(holder, "holder");
        requireNonNull(resource, "resource");
        if (limit < 1) {
            throw new InvalidArgumentException("limit", "a quota must be 1 or more, not " + limit);
        }
    }
}
