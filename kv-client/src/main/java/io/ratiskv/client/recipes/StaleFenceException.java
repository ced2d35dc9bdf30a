package io.ratiskv.client.recipes;

/** Thrown when a resource has seen a greater fencing token, which means that the caller no longer holds its lock. */
public final class StaleFenceException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final String resource;
    private final long token;
    private final long newest;

    StaleFenceException(String resource, long token, long newest) {
        super("fence " + token + " of '" + resource + "' is stale: " + newest + " was seen");
        this.resource = resource;
        this.token = token;
        this.newest = newest;
    }

    /** Returns the name of the resource. */
    public String resource() {
        return resource;
    }

    /** Returns the rejected token. */
    public long token() {
        return token;
    }

    /** Returns the greatest token that the resource has seen. */
    public long newest() {
        return newest;
    }
}
