package io.ratiskv.client;

/**
 * The owner of a {@link Binding}: the user who most recently created or repeated it, unless an administrator ever has.
 *
 * @param user the name of a {@link Kind#USER}; empty if that user was removed, or if the caller is no administrator
 * @param isCaller whether the caller is this user, or both are administrators
 */
public record BindingOwner(Kind kind, String user, boolean isCaller) {
    /** The kinds of owners that members record. */
    public enum Kind {
        /** The binding was made without a login or below log format 5. */
        UNKNOWN,
        /** Any administrator, or a client with a member's certificate. */
        ADMINISTRATOR,
        /** A user who was no administrator at the time. */
        USER
    }
}
