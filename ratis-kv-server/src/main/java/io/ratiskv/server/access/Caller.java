package io.ratiskv.server.access;

/**
 * The identity of the peer of a connection. It says who the caller is, not what the caller may do.
 *
 * @param name the user's name, or the member's name from its certificate; empty if unauthenticated
 */
public record Caller(Kind kind, String name) {
    /** How the caller authenticated. */
    public enum Kind {
        /** Unauthenticated: no certificate and no login. */
        NOBODY,
        /** A certificate signed by the clients' CA. */
        CERTIFICATE,
        /** A password, over TLS. */
        PASSWORD,
        /** A signed token, over TLS. */
        JWT,
        /** A certificate signed by the members' CA. */
        MEMBER
    }

    public static final Caller NOBODY = new Caller(Kind.NOBODY, "");

    public Caller {
        if (name.isEmpty() != (kind == Kind.NOBODY)) {
            throw new IllegalArgumentException(kind + " with the name '" + name + "'");
        }
    }

    /** The user that a certificate names. */
    public static Caller certificate(String user) {
        return new Caller(Kind.CERTIFICATE, user);
    }

    /** The user who has logged in with a password. */
    public static Caller password(String user) {
        return new Caller(Kind.PASSWORD, user);
    }

    /** The user to whom the subject of a signed token is bound. */
    public static Caller jwt(String user) {
        return new Caller(Kind.JWT, user);
    }

    /** Another member of this cluster, or any other holder of a member's certificate. */
    public static Caller member(String name) {
        return new Caller(Kind.MEMBER, name);
    }

    public boolean isMember() {
        return kind == Kind.MEMBER;
    }

    /** Whether {@link #name} is one of the replicated state's users, if there is one of that name. */
    public boolean isUser() {
        return kind == Kind.CERTIFICATE || kind == Kind.PASSWORD || kind == Kind.JWT;
    }

    /** For display. */
    @Override
    public String toString() {
        return switch (kind) {
            case NOBODY -> "nobody";
            case CERTIFICATE, PASSWORD, JWT -> "user " + name;
            case MEMBER -> "member " + name;
        };
    }
}
