package io.ratiskv.client;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Who a client is, if that is not what its certificate says.
 *
 * @param password asked for at each login, on a thread that may wait, so that it can be changed while the client runs; null: the
 *     certificate is a member's, which speaks for this user
 * @param clientAddress see {@link KvClientBuilder#forwardedFor}; empty: none
 * @param clientAddressProof see there
 */
public record Login(String user, @Nullable Supplier<String> password, String clientAddress, String clientAddressProof) {
    /** A login from the address of the connection itself. */
    public Login(String user, @Nullable Supplier<String> password) {
        this(user, password, "", "");
    }
}
