package io.ratiskv.server.http;

/** The status code, content type and body with which a page responds. */
public record PageResponse(int status, String type, String body) {
    public static PageResponse plain(int status, String body) {
        return new PageResponse(status, "text/plain; charset=utf-8", body);
    }
}
