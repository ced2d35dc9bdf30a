package io.ratiskv.server.transport.auth;

import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.Optional;

/**
 * Proves to any member that a member's console has seen a browser's address. A console logs in with a user's password
 * over a connection without a certificate, so nothing else distinguishes it from a client that claims a false address.
 * A proof is the issuing member's name with an HMAC of that name and the address, keyed with the cluster's login
 * secret. It grants no rights.
 *
 * <p>Thread-safe.
 */
public final class AddressProof {
    private static final char SEPARATOR = ' ';

    private AddressProof() {}

    /** Returns a proof, or an empty string while the cluster has no secret, which is before any user has a password. */
    public static String issue(ByteString loginSecret, String member, String address) {
        if (loginSecret.isEmpty()) {
            return "";
        }
        byte[] mac = UserPasswords.derive(loginSecret.toByteArray(), "client address", member + SEPARATOR + address);
        return member + SEPARATOR + Base64.getEncoder().encodeToString(mac);
    }

    /** Returns the member that issued the proof; empty if it is not valid for this address. */
    static Optional<String> issuer(ByteString loginSecret, String proof, String address) {
        int end = proof.indexOf(SEPARATOR);
        if (end <= 0) {
            return Optional.empty();
        }
        String member = proof.substring(0, end);
        boolean isValid = MessageDigest.isEqual(
                proof.getBytes(StandardCharsets.UTF_8),
                issue(loginSecret, member, address).getBytes(StandardCharsets.UTF_8));
        return isValid ? Optional.of(member) : Optional.empty();
    }
}
