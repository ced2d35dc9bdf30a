package io.ratiskv.server.access;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import io.ratiskv.protocol.AccessRequest;
import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.Grant.Verb;
import io.ratiskv.protocol.PutRequest;
import io.ratiskv.server.access.RandomRequest.Touch;
import io.ratiskv.server.command.Command;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests permission checks against a model that tries every key. */
class GrantsPropertyTest {
    private static final int REQUESTS_PER_USER = 10;
    private static final Caller ANN = Caller.certificate(RandomGrants.USER);

    @Property(tries = 500)
    void permission_checks_agree_with_a_model_that_checks_every_key(@ForAll long seed) {
        compare(seed);
    }

    @Test
    @Tag("soak")
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void permission_checks_agree_with_the_model_for_a_million_requests() {
        int denied = 0;
        for (int seed = 0; seed < 1_000_000 / REQUESTS_PER_USER; seed++) {
            denied += compare(seed);
        }
        System.out.println("1,000,000 requests, " + denied + " of them denied, as the model has it");
    }

    @Property(tries = 200)
    void no_put_is_granted_to_a_disabled_or_anonymous_user(@ForAll long seed) {
        Random random = new Random(seed);
        Permissions before = new RandomGrants(random).permissions;
        AccessRequest disable =
                AccessRequest.newBuilder().setDisableUser(RandomGrants.USER).build();
        Permissions after = AccessChange.make(before, disable, ByteString.EMPTY);
        Command put = Command.newBuilder()
                .setPut(PutRequest.newBuilder().setKey(RandomGrants.key(random)))
                .build();

        assertThat(after.grantPut(before.idOf(ANN), put)).isFalse();
        assertThat(before.grantPut(Permissions.NOBODY, put)).isFalse();
    }

    /** Returns how many of the requests were denied. */
    private static int compare(long seed) {
        Random random = new Random(seed);
        RandomGrants grants = new RandomGrants(random);
        int denied = 0;
        for (int i = 0; i < REQUESTS_PER_USER; i++) {
            RandomRequest request = new RandomRequest(random);
            String verdict = verdict(grants, CommandNeeds.of(request.command, StateFacts.UNKNOWN));
            assertThat(verdict)
                    .as("seed %d, request %d: %s", seed, i, request.command)
                    .isEqualTo(expected(grants, request.touches));
            assertThat(grants.permissions.grantPut(grants.permissions.idOf(ANN), request.command))
                    .as("seed %d, put %d", seed, i)
                    .isEqualTo(request.command.hasPut() && verdict.equals("allowed"));
            denied += verdict.equals("allowed") ? 0 : 1;

            ByteString key = RandomGrants.key(random);
            ByteString end = RandomGrants.end(random, key);
            String ofRead = expected(grants, List.of(new Touch(Verb.READ, key, end)));
            assertThat(verdict(grants, RequestNeeds.read(key, end)))
                    .as("seed %d, read or watch %d", seed, i)
                    .isEqualTo(ofRead);
            assertThat(grants.permissions.grantRead(ANN, key, end))
                    .as("seed %d, read %d", seed, i)
                    .isEqualTo(ofRead.equals("allowed"));
        }
        return denied;
    }

    private static String verdict(RandomGrants grants, Needs needs) {
        Error refusal = grants.permissions.refusal(ANN, needs);
        return refusal == null ? "allowed" : refusal.getField() + " " + TextFormat.escapeBytes(refusal.getKey());
    }

    private static String expected(RandomGrants grants, List<Touch> touches) {
        for (Touch touch : touches) {
            ByteString missing = grants.firstMissing(touch.verb(), touch.key(), touch.end());
            if (missing != null) {
                return Need.word(touch.verb()) + " " + TextFormat.escapeBytes(missing);
            }
        }
        return "allowed";
    }
}
