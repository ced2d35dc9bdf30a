package io.ratiskv.transactions.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HexFormat;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.constraints.Size;

final class XidTest {
    private static final String LONGEST = "kv:" + "-".repeat(40) + "/" + "-".repeat(40)
            + ":ffffffffffffffff-ffffffffff:" + "-".repeat(40) + ":ffffffffffffffff-ffffffffff:999999999999999";

    @Provide
    Arbitrary<String> branches() {
        Arbitrary<String> name = Arbitraries.strings()
                .alpha()
                .numeric()
                .withChars("_.-")
                .ofMinLength(1)
                .ofMaxLength(40);
        Arbitrary<String> id = Combinators.combine(
                        Arbitraries.longs(), Arbitraries.longs().between(0, 0xff_ffff_ffffL))
                .as((process, number) -> String.format("%x-%010x", process, number));
        return Combinators.combine(name, name, id, name, id, Arbitraries.longs().between(0, 999_999_999_999_999L))
                .as((group, cluster, transaction, database, number, deadline) -> String.join(
                        ":", "kv", group + "/" + cluster, transaction, database, number, deadline.toString()));
    }

    @Property(seed = "20261228")
    void every_branch_name_fits_and_is_restored(@ForAll("branches") String branch) {
        Xid xid = new Xid(branch, 7);

        assertThat(xid.data()).hasSizeLessThanOrEqualTo(128);
        assertThat(Xid.parse(xid.data(), 7)).contains(xid);
    }

    @Example
    void the_longest_name_fits() {
        every_branch_name_fits_and_is_restored(LONGEST);
    }

    /** Prepared branches outlive an upgrade. */
    @Example
    void the_stored_form_does_not_change() {
        assertThat(new Xid("kv:s/c:1-0000000002:d:3-0000000004:5", Xid.formatOf("Shop")).sql())
                .isEqualTo(
                        "X'6b763a732f633a312d303030303030303030323a643a332d303030303030303030343a35',X'',1446323793");
        String branch =
                "kv:" + "g".repeat(40) + "/" + "c".repeat(40) + ":1-0000000002:" + "d".repeat(40) + ":3-0000000004:5";
        assertThat(HexFormat.of().formatHex(new Xid(branch, 0).data()))
                .isEqualTo("4b049923bad46d10d83e9e40475495a206b28a130690122b811a993fe88091ec04b1803284e3b7666ddf"
                        + "d43b98003ed6fcc62d40510f4da3a4ab1819c8758fa895b097c63554b6cd041061da84d6d63d6f7c04f2"
                        + "28b8f61cdc0fc0fc0fc00000000000000010000000002000000000000000300000000040000000000005");
    }

    @Property(seed = "20261228")
    void short_xids_of_other_transaction_managers_are_ignored(@ForAll @Size(min = 1, max = 33) byte[] data) {
        assertThat(Xid.parse(data, 1)).isEmpty();
        data[0] = 'K';
        assertThat(Xid.parse(data, 1)).isEmpty();
    }
}
