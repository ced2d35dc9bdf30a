package io.ratiskv.gateway.users;

import java.security.cert.X509Certificate;
import java.util.List;

/** What a caller has presented. */
sealed interface Credential {
    Credential NONE = new None();

    /** No credential, which is valid while the cluster does not require roles. */
    record None() implements Credential {}

    record Token(String text) implements Credential {
        @Override
        public String toString() {
            return "a token";
        }
    }

    record Jwt(String text, String address) implements Credential {
        @Override
        public String toString() {
            return "a JWT";
        }
    }

    record Chain(List<X509Certificate> certificates) implements Credential {
        X509Certificate leaf() {
            return certificates.get(0);
        }
    }
}
