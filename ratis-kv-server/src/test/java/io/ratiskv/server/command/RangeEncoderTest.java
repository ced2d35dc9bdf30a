package io.ratiskv.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.protocol.RangeResponse;
import io.ratiskv.protocol.Response;
import io.ratiskv.server.mvcc.KeyVersion;
import io.ratiskv.server.mvcc.RangePage;
import io.ratiskv.server.mvcc.RangePages;
import java.util.OptionalLong;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;

/** Compares the hand-encoded responses with protobuf's encoding. */
class RangeEncoderTest {
    @Property
    void the_bytes_are_those_that_protobuf_writes(
            @ForAll("numbers") long revision, @ForAll("pages") RangePage page, @ForAll("numbers") long ageMs) {
        RangeResponse range =
                RangeMessages.response(revision, page).setAgeMs(ageMs).build();
        assertThat(RangeEncoder.response(revision, page, ageMs))
                .isEqualTo(Response.newBuilder().setRange(range).build().toByteArray());
    }

    @Provide
    Arbitrary<RangePage> pages() {
        return Combinators.combine(
                        keyVersions().list().ofMaxSize(3),
                        Arbitraries.of(true, false),
                        bytes().injectNull(0.5),
                        numbers().injectNull(0.5))
                .as((found, more, nextKey, count) -> RangePages.last(
                        found, more, nextKey, count == null ? OptionalLong.empty() : OptionalLong.of(count)));
    }

    private static Arbitrary<KeyVersion> keyVersions() {
        return Combinators.combine(bytes(), bytes(), numbers(), numbers(), numbers())
                .as(RangePages::keyVersion);
    }

    @Provide
    static Arbitrary<Long> numbers() {
        return Arbitraries.oneOf(
                Arbitraries.longs().between(0, 300), Arbitraries.longs().between(0, Long.MAX_VALUE / 4));
    }

    private static Arbitrary<byte[]> bytes() {
        return Arbitraries.bytes().array(byte[].class).ofMaxSize(200);
    }
}
