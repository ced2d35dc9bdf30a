package io.ratiskv.client;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The user that a client logs in as, if its certificate does not identify the user.
 *
 * @param password called for each login, on a thread that may block, so the password can change while the client runs;
 *     null if the client has a token, or has a member's certificate and acts on behalf of the user
 * @param clientAddress see {@link KvClientBuilder#forwardedFor}; empty for none
 * @param clientAddressProof see {@link KvClientBuilder#forwardedFor}
 * @param token see {@link KvClientBuilder#token}; null for none. With a token, {@code user} is empty
 */
public record Login(
        String user,
        @Nullable Supplier<String> password,
        String clientAddress,
        String clientAddressProof,
        @Nullable Supplier<String> token) {
    /** Creates a login without a token. */
    public Login(String user, @Nullable Supplier<String> password, String clientAddress, String clientAddressProof) {
        this(user, password, clientAddress, clientAddressProof, null);
    }

    /** Creates a login without a forwarded address. */
    public Login(String user, @Nullable Supplier<String> password) {
        this(user, password, "", "");
    }
}
