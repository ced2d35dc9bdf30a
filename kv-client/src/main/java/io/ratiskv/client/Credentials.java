package io.ratiskv.client;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Has the cluster identify the callers of a program that acts {@linkplain KvClientBuilder#onBehalfOf on their behalf},
 * such as a gateway. The methods require a member's certificate. Every call blocks.
 * Thread-safe.
 *
 * <p>A token is valid at every member until it expires, its user is disabled or removed, its password is no longer valid, or the
 * cluster is restored. The cluster keeps 10,000 tokens; beyond that it drops the oldest of the user who has the most.
 * It never receives a password or a token, only hashes.
 */
public interface Credentials {
    /**
     * What the cluster knows of a credential.
     *
     * @param user empty if the credential is refused, or is a certificate that names no user who may connect. A
     *     member's certificate names none
     * @param refused whether the token is unknown or has ended, or the certificate is revoked, expired or not trusted
     * @param remaining the time until a token expires; zero for a certificate
     * @param reason why a JWT names no user; otherwise empty
     */
    record Identity(Optional<String> user, boolean refused, Duration remaining, String reason) {
        /** Creates an identity without a reason. */
        public Identity(Optional<String> user, boolean refused, Duration remaining) {
            this(user, refused, remaining, "");
        }

        /** Returns whether the member cannot check the JWT now, for example because it is fetching the issuer's keys. */
        public boolean undecided() {
            return !refused && !reason.isEmpty();
        }
    }

    /**
     * Returns a new token, which expires after 7 minutes; empty if the password is wrong or the user cannot log in with
     * one. The calling thread hashes the password, which takes a fraction of a second unless this object has
     * {@linkplain #remembers seen it before}.
     *
     * @param address the caller's address for the audit log; may be empty
     */
    Optional<String> issueToken(String user, String password, String address);

    /** Returns whether this password was recently accepted, so that its hash is known. Does not block. */
    boolean remembers(String user, String password);

    /** Renews each of the tokens that has not ended for 7 minutes. */
    void renewTokens(List<String> tokens);

    /** Identifies each of the tokens, with a linearizable read. */
    List<Identity> identifyTokens(List<String> tokens);

    /**
     * Identifies each of the chains as a member would, with a linearizable read. The program must have verified, in a
     * TLS handshake, that its caller has the private key. A chain of more than 60 KiB is refused.
     */
    List<Identity> identifyCertificates(List<List<X509Certificate>> chains);

    /**
     * Identifies each of the signed tokens (JWTs) as a login would. Unlike other tokens, these are sent to a member.
     *
     * @param addresses for each token, its caller's address for the audit log, which may be empty
     */
    List<Identity> identifyJwts(List<String> tokens, List<String> addresses);
}
