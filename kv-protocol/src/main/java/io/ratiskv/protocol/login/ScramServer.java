package io.ratiskv.protocol.login;

import io.ratiskv.protocol.PasswordVerifier;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.Optional;

/**
 * The server's side of one SCRAM login. It reads the user name, sends a challenge and verifies the proof. A login costs
 * two HMACs, so thousands of clients can reconnect at the same time.
 */
public final class ScramServer {
    /**
     * The longest user name with every character escaped. It bounds the memory that unauthenticated clients can occupy.
     */
    private static final int NAME_CHARACTERS_MAX = 3 * 255;

    private final ScramHash hash;
    private final ChannelBinding binding;
    private final String firstBare;
    private final String user;
    private final String nonce;

    private ScramServer(ScramHash hash, ChannelBinding binding, String firstBare, String ownNonce)
            throws ScramException {
        this.hash = hash;
        this.binding = binding;
        this.firstBare = firstBare;
        Attributes attributes = new Attributes(firstBare);
        this.user = decoded(attributes.next('n'));
        String clientNonce = attributes.next('r');
        if (clientNonce.isEmpty()) {
            throw new ScramException("the login has no nonce");
        }
        this.nonce = clientNonce + ownNonce;
    }

    /**
     * @param clientFirst the client's first message
     * @param binding of this connection
     * @throws ScramException if it is none, or is for a connection with another certificate
     */
    public static ScramServer begin(String clientFirst, ChannelBinding binding) throws ScramException {
        return begin(ScramHash.SHA_256, clientFirst, binding, Nonce.random());
    }

    static ScramServer begin(ScramHash hash, String clientFirst, ChannelBinding binding, String nonce)
            throws ScramException {
        // Also refuses logins on behalf of another user, whose name would appear between the header's commas.
        if (!clientFirst.startsWith(binding.header())) {
            throw new ScramException("the login must be bound to the member's certificate (SCRAM-SHA-256-PLUS)");
        }
        return new ScramServer(
                hash, binding, clientFirst.substring(binding.header().length()), nonce);
    }

    /** The name of the user who is logging in. */
    public String user() {
        return user;
    }

    /**
     * @param verifier the user's verifier; for an unknown user pass any other, so that the challenge does not reveal
     *     this
     */
    public Challenge challenge(PasswordVerifier verifier) {
        return new Challenge(verifier);
    }

    /** The challenge sent to the client, and the response that it must produce. */
    public final class Challenge {
        private final PasswordVerifier verifier;
        private final String message;

        private Challenge(PasswordVerifier verifier) {
            this.verifier = verifier;
            this.message = "r=" + nonce + ",s="
                    + Base64.getEncoder().encodeToString(verifier.getSalt().toByteArray()) + ",i="
                    + verifier.getIterations();
        }

        /** The server's first message. */
        public String message() {
            return message;
        }

        /**
         * Checks the client's final message.
         *
         * @return the server's, or empty if the password is wrong
         * @throws ScramException if the message belongs to another login or another connection
         */
        public Optional<String> check(String clientFinal) throws ScramException {
            Attributes attributes = new Attributes(clientFinal);
            if (!same(attributes.next('c'), binding.proof())) {
                throw new ScramException(
                        "the login is bound to another certificate than this member's: a proxy or attacker"
                                + " between client and member is relaying it");
            }
            if (!same(attributes.next('r'), nonce)) {
                throw new ScramException("the client's message belongs to another login");
            }
            byte[] proof = attributes.nextBytes('p');
            String withoutProof = clientFinal.substring(0, clientFinal.lastIndexOf(",p="));
            String conversation = firstBare + "," + message + "," + withoutProof;
            if (proof.length != hash.bytes() || !proves(proof, conversation)) {
                return Optional.empty();
            }
            return Optional.of("v="
                    + Base64.getEncoder()
                            .encodeToString(hash.mac(verifier.getServerKey().toByteArray(), conversation)));
        }

        private boolean proves(byte[] proof, String conversation) {
            byte[] storedKey = verifier.getStoredKey().toByteArray();
            byte[] clientKey = ScramHash.xor(proof, hash.mac(storedKey, conversation));
            return MessageDigest.isEqual(hash.digest(clientKey), storedKey);
        }
    }

    private static boolean same(String given, String expected) {
        return MessageDigest.isEqual(given.getBytes(StandardCharsets.UTF_8), expected.getBytes(StandardCharsets.UTF_8));
    }

    private static String decoded(String name) throws ScramException {
        String rest = name.replace("=2C", "").replace("=3D", "");
        if (name.isEmpty() || name.length() > NAME_CHARACTERS_MAX || rest.contains("=")) {
            throw new ScramException("the login has no valid user name");
        }
        return name.replace("=2C", ",").replace("=3D", "=");
    }
}
