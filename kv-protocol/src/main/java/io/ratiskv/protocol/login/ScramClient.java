package io.ratiskv.protocol.login;

import com.google.protobuf.ByteString;
import java.security.MessageDigest;
import java.util.Base64;

/**
 * The client's side of one SCRAM login. It sends {@link #first}, responds to the server's {@link Challenge}, and
 * verifies from the server's final message that the server knows the user. Immutable; every method is fast.
 */
public final class ScramClient {
    private final ChannelBinding binding;
    private final String nonce;
    private final String firstBare;

    public ScramClient(String user, ChannelBinding binding) {
        this(user, binding, Nonce.random());
    }

    ScramClient(String user, ChannelBinding binding, String nonce) {
        this.binding = binding;
        this.nonce = nonce;
        this.firstBare = "n=" + user.replace("=", "=3D").replace(",", "=2C") + ",r=" + nonce;
    }

    /** The first message. */
    public String first() {
        return binding.header() + firstBare;
    }

    /**
     * The server's challenge.
     *
     * @param message the server's first message
     * @param nonce the client's nonce, extended by the server
     */
    public record Challenge(String message, String nonce, PasswordSalt salt) {}

    /**
     * Reads the server's first message.
     *
     * @throws ScramException if it belongs to another login
     */
    public Challenge challenge(String serverFirst) throws ScramException {
        Attributes attributes = new Attributes(serverFirst);
        String continued = attributes.next('r');
        if (!continued.startsWith(nonce) || continued.length() == nonce.length()) {
            throw new ScramException("the server's message belongs to another login");
        }
        byte[] salt = attributes.nextBytes('s');
        String iterations = attributes.next('i');
        try {
            return new Challenge(
                    serverFirst, continued, new PasswordSalt(ByteString.copyFrom(salt), Integer.parseInt(iterations)));
        } catch (IllegalArgumentException e) {
            throw new ScramException("the server asks for a hash that this client does not make: " + e.getMessage());
        }
    }

    /** @param keys of the password, with the challenge's salt */
    public Proof prove(Challenge challenge, PasswordKeys keys) {
        String withoutProof = "c=" + binding.proof() + ",r=" + challenge.nonce();
        String conversation = firstBare + "," + challenge.message() + "," + withoutProof;
        return new Proof(
                withoutProof + ",p=" + Base64.getEncoder().encodeToString(keys.clientProof(conversation)),
                keys.serverProof(conversation));
    }

    /** The proof that the client knows the password, and the response expected from a server that knows the user. */
    public static final class Proof {
        private final String message;
        private final byte[] serverProof;

        private Proof(String message, byte[] serverProof) {
            this.message = message;
            this.serverProof = serverProof;
        }

        /** The final message. */
        public String message() {
            return message;
        }

        /**
         * Checks the server's last message.
         *
         * @throws ScramException if it does not come from the cluster that has this user
         */
        public void check(String serverFinal) throws ScramException {
            if (!MessageDigest.isEqual(new Attributes(serverFinal).nextBytes('v'), serverProof)) {
                throw new ScramException("the server accepted the password without knowing the user");
            }
        }
    }
}
