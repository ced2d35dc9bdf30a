package io.ratiskv.jepsen.contract;

import org.junit.jupiter.api.Tag;

/** Runs the contract on one member. {@link ThreeMemberContractIT} runs it on three in every build. */
@Tag("soak")
class OneMemberContractIT extends KvContract {
    OneMemberContractIT() {
        super(1);
    }
}
