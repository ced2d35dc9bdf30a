package io.ratiskv.client;

/**
 * The identity that a signed token (JWT) proves. Both parts are compared exactly, and have 1 to 255 bytes.
 *
 * @param issuer the claim {@code iss}, or {@link #KUBERNETES}
 * @param subject the claim {@code sub}
 */
public record TokenSubject(String issuer, String subject) {
    /** Stands for the issuer of the Kubernetes cluster in which the members run, whatever its name is. */
    public static final String KUBERNETES = "kubernetes";

    /** Returns the subject of a service account of the Kubernetes cluster in which the members run. */
    public static TokenSubject serviceAccount(String namespace, String name) {
        return new TokenSubject(KUBERNETES, "system:serviceaccount:" + namespace + ":" + name);
    }
}
