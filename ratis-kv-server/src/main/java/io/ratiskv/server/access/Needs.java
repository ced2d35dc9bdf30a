package io.ratiskv.server.access;

import java.util.List;

/**
 * All permissions that one request requires before it is executed.
 *
 * @param from the kinds of callers that may send it
 * @param all each of these must be granted, unless the caller is a member
 * @param alternatives any one of these is sufficient instead
 */
public record Needs(From from, List<Need> all, List<Need> alternatives) {
    Needs(From from, List<Need> all) {
        this(from, all, List.of());
    }

    /** Who may ask for something at all. */
    public enum From {
        /** Includes unauthenticated callers. */
        ANYBODY,
        /** Users, as far as their roles allow it, and members. */
        USERS,
        MEMBERS
    }
}
