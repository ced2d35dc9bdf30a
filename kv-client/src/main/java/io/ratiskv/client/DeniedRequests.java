package io.ratiskv.client;

/**
 * Counts requests that a member served but would deny if roles were required.
 *
 * @param user the user; empty for unauthenticated requests
 * @param verb the operation that none of the user's roles grants, or {@code login} if the user does not exist
 * @param key the first key or name that is not granted, up to its last slash
 */
public record DeniedRequests(String user, String verb, Bytes key, long requests) {}
