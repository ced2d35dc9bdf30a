package io.ratiskv.server.http;

/**
 * A request for a page. No page depends on the headers or the body.
 *
 * @param query the text after the question mark; empty if there is none
 */
public record PageRequest(String method, String path, String query) {}
