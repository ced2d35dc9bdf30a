package io.ratiskv.cli.console.http;

import java.util.Map;

/**
 * A whole request.
 *
 * @param path decoded
 * @param query decoded; of several parameters of one name the first
 * @param headers by name, whatever its case; of several of one name the first
 * @param peer address of the machine that asks; behind a trusted proxy, that of the browser
 * @param isEncrypted whether it came over TLS, to this port or to a trusted proxy
 * @param certified the user whom the certificate of its connection names; empty: it has shown none
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record WebRequest(
        String method,
        String path,
        Map<String, String> query,
        Map<String, String> headers,
        byte[] body,
        String peer,
        boolean isEncrypted,
        String certified) {
    /** Empty text if there is none. */
    public String header(String name) {
        return headers.getOrDefault(name, "");
    }
}
