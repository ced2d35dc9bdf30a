package io.ratiskv.gateway.users;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.client.AccessStatus;
import io.ratiskv.client.Credentials;
import io.ratiskv.client.InvalidArgumentException;
import io.ratiskv.client.OverloadedException;
import io.ratiskv.client.UnavailableException;
import io.ratiskv.testing.tls.TestCertificates;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class IdentitiesTest {
    private static final long LIFETIME_NANOS = Duration.ofMinutes(7).toNanos();

    private final Map<String, Long> expiries = new HashMap<>(Map.of("a", LIFETIME_NANOS, "b", LIFETIME_NANOS));
    private final List<List<String>> asked = new ArrayList<>();
    private final List<Runnable> lookups = new ArrayList<>();
    private final TestCertificates authority = TestCertificates.authority("users");
    private Runnable whenAskedForChains = () -> {};
    private long nanos;
    private long revision = 1;
    private int renewals;
    private boolean reachable = true;
    private boolean hasKeys = true;
    private final Identities identities = new Identities(new FakeMembers(), this::status, lookups::add, () -> nanos);

    @Test
    void waiting_tokens_are_looked_up_together_and_only_valid_ones_are_cached() {
        for (String token : List.of("a", "b", "a", "invented")) {
            identities.use(new Credential.Token(token));
        }
        use("a");
        use("invented");

        assertThat(asked).containsExactly(List.of("a", "b", "invented"), List.of("invented"));
    }

    @Test
    void a_token_in_use_is_renewed_every_two_minutes_and_an_idle_one_expires() {
        use("a");
        use("b").close();

        for (int second = 0; second < 20 * 60; second++) {
            nanos += Duration.ofSeconds(1).toNanos();
            identities.recheck();
        }

        assertThat(renewals).isBetween(9, 10);
        assertThat(use("a").identity().join().refused()).isFalse();
        assertThat(use("b").identity().join().refused()).isTrue();
    }

    @Test
    void a_token_ends_with_its_history_although_the_access_revision_is_the_same() {
        AtomicBoolean ended = new AtomicBoolean();
        use("a").onInvalid(() -> ended.set(true));
        identities.recheck();
        expiries.clear();
        identities.recheck();
        assertThat(ended).isFalse();

        identities.expireAll();
        identities.recheck();

        assertThat(ended).isTrue();
    }

    @Test
    void a_change_of_access_control_invalidates_only_the_calls_of_ended_tokens() {
        AtomicBoolean ended = new AtomicBoolean();
        AtomicBoolean other = new AtomicBoolean();
        identities.recheck();
        use("a").onInvalid(() -> ended.set(true));
        use("b").onInvalid(() -> other.set(true));
        identities.recheck();

        expiries.remove("a");
        revision++;
        identities.recheck();

        assertThat(ended).isTrue();
        assertThat(other).isFalse();
    }

    @Test
    void during_an_outage_cached_tokens_stay_valid_and_unknown_tokens_fail_until_it_ends() {
        use("a").close();
        reachable = false;
        nanos += Identities.RECHECK_AFTER.toNanos();

        assertThatThrownBy(identities::recheck).isInstanceOf(UnavailableException.class);
        assertThat(use("a").identity()).isCompleted();
        assertThat(use("b").identity()).isCompletedExceptionally();

        reachable = true;
        assertThat(use("b").identity().join().user()).contains("ann");
    }

    @Test
    void a_rejected_certificate_recheck_ends_its_calls_and_tokens_are_still_checked_and_renewed() {
        List<String> ended = new ArrayList<>();
        use(chain(authority.user("ann"))).onInvalid(() -> ended.add("certificate"));
        use("a").onInvalid(() -> ended.add("a"));
        use("b").onInvalid(() -> ended.add("b"));
        whenAskedForChains = IdentitiesTest::reject;
        expiries.remove("a");
        nanos += Duration.ofMinutes(3).toNanos();

        assertThatThrownBy(identities::recheck).isInstanceOf(InvalidArgumentException.class);

        assertThat(ended).containsExactlyInAnyOrder("certificate", "a");
        assertThat(renewals).isEqualTo(1);
    }

    @Test
    void a_cluster_outage_during_a_recheck_invalidates_no_call() {
        AtomicBoolean ended = new AtomicBoolean();
        use(chain(authority.user("ann"))).onInvalid(() -> ended.set(true));
        whenAskedForChains = () -> reachable = false;

        assertThatThrownBy(identities::recheck).isInstanceOf(UnavailableException.class);

        assertThat(ended).isFalse();
    }

    @Test
    void a_failed_lookup_of_a_certificate_does_not_fail_the_tokens_that_waited_with_it() {
        whenAskedForChains = IdentitiesTest::reject;
        Identities.Use certificate = identities.use(chain(authority.user("ann")));

        assertThat(use("a").identity().join().user()).contains("ann");
        assertThat(certificate.identity()).isCompletedExceptionally();
    }

    @Test
    void the_number_of_cached_chains_per_certificate_is_limited() {
        TestCertificates ann = authority.user("ann");
        List<Identities.Use> open = new ArrayList<>();
        for (int i = 0; i < Identities.CHAINS_PER_CERTIFICATE_MAX; i++) {
            open.add(use(chain(ann, authority.user("padding"))));
        }

        assertThatThrownBy(() -> use(chain(ann))).isInstanceOf(OverloadedException.class);
        assertThat(use(chain(authority.user("bob"))).identity()).isCompleted();

        open.get(0).close();
        assertThat(use(chain(ann)).identity()).isCompleted();
        assertThatThrownBy(() -> use(chain(ann, authority))).isInstanceOf(OverloadedException.class);
    }

    @Test
    void a_jwt_is_never_renewed_and_ends_at_its_expiry_even_during_an_outage() {
        AtomicBoolean ended = new AtomicBoolean();
        Credential jwt = new Credential.Jwt("a", "");
        use(jwt).onInvalid(() -> ended.set(true));
        nanos = LIFETIME_NANOS - 1;
        identities.recheck();
        identities.endExpired();
        assertThat(ended).isFalse();
        assertThat(renewals).isZero();

        reachable = false;
        nanos++;

        assertThat(use(jwt).identity().join().refused()).isTrue();
        identities.endExpired();
        assertThat(ended).isTrue();
    }

    @Test
    void a_member_without_the_keys_of_a_jwt_ends_calls_only_after_a_change_of_access_and_is_asked_again() {
        AtomicBoolean ended = new AtomicBoolean();
        use(new Credential.Jwt("a", "")).onInvalid(() -> ended.set(true));
        identities.recheck();
        hasKeys = false;
        identities.expireAll();
        identities.recheck();
        assertThat(ended).isFalse();
        revision++;
        identities.recheck();
        assertThat(ended).isTrue();
        assertThat(use(new Credential.Jwt("b", "")).identity().join().undecided())
                .isTrue();

        hasKeys = true;

        assertThat(use(new Credential.Jwt("b", "")).identity().join().user()).contains("ann");
    }

    private static void reject() {
        throw new InvalidArgumentException("chains", "cannot be read");
    }

    private static Credential chain(TestCertificates leaf, TestCertificates... more) {
        return new Credential.Chain(List.of(leaf.chain(more)));
    }

    private Identities.Use use(String token) {
        return use(new Credential.Token(token));
    }

    private Identities.Use use(Credential credential) {
        Identities.Use use = identities.use(credential);
        lookups.forEach(Runnable::run);
        lookups.clear();
        return use;
    }

    private AccessStatus status() {
        if (!reachable) {
            throw new UnavailableException("no member responds", List.of(), null);
        }
        return new AccessStatus(true, revision, 1, 1, 0, "n1", true, List.of());
    }

    private final class FakeMembers implements Credentials {
        @Override
        public List<Identity> identifyJwts(List<String> tokens, List<String> addresses) {
            return hasKeys
                    ? identifyTokens(tokens)
                    : List.of(new Identity(Optional.empty(), false, Duration.ZERO, "no keys"));
        }

        @Override
        public List<Identity> identifyTokens(List<String> tokens) {
            status();
            asked.add(tokens);
            return tokens.stream()
                    .map(token -> expiries.getOrDefault(token, 0L) - nanos)
                    .map(left -> left > 0
                            ? new Identity(Optional.of("ann"), false, Duration.ofNanos(left))
                            : new Identity(Optional.empty(), true, Duration.ZERO))
                    .toList();
        }

        @Override
        public void renewTokens(List<String> tokens) {
            renewals += tokens.size();
            tokens.forEach(token -> expiries.put(token, nanos + LIFETIME_NANOS));
        }

        @Override
        public List<Identity> identifyCertificates(List<List<X509Certificate>> chains) {
            if (!chains.isEmpty()) {
                whenAskedForChains.run();
                status();
            }
            return chains.stream()
                    .map(chain -> new Identity(Optional.of("ann"), false, Duration.ZERO))
                    .toList();
        }

        @Override
        public Optional<String> issueToken(String user, String password, String address) {
            return Optional.empty();
        }

        @Override
        public boolean remembers(String user, String password) {
            return false;
        }
    }
}
