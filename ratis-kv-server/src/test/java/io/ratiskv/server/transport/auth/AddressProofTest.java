package io.ratiskv.server.transport.auth;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

class AddressProofTest {
    private static final String ADDRESS = "192.0.2.1";

    private final ByteString secret = UserPasswords.newSecret();
    private final String proof = AddressProof.issue(secret, "n1", ADDRESS);

    @Test
    void a_proof_names_the_member_that_issued_it() {
        assertThat(AddressProof.issuer(secret, proof, ADDRESS)).contains("n1");
    }

    @Test
    void a_proof_is_valid_for_one_address_member_and_cluster() {
        assertThat(AddressProof.issuer(secret, proof, "192.0.2.2")).isEmpty();
        assertThat(AddressProof.issuer(secret, "n2" + proof.substring(2), ADDRESS))
                .isEmpty();
        assertThat(AddressProof.issuer(UserPasswords.newSecret(), proof, ADDRESS))
                .isEmpty();
    }

    @Test
    void without_a_secret_no_proof_is_valid() {
        String empty = AddressProof.issue(ByteString.EMPTY, "n1", ADDRESS);
        assertThat(AddressProof.issuer(ByteString.EMPTY, empty, ADDRESS)).isEmpty();
        assertThat(AddressProof.issuer(ByteString.EMPTY, proof, ADDRESS)).isEmpty();
    }
}
