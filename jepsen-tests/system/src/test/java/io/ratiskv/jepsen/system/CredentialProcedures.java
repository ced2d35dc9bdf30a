package io.ratiskv.jepsen.system;

import static io.ratiskv.jepsen.system.MemberProcedures.any;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Random;

/** The procedures of the manual's pages "Certificates", "Security" and "Login with signed tokens". */
final class CredentialProcedures {
    /** Members use new files within ten seconds; the rest is for a busy machine. */
    private static final int RELOAD_SECONDS = 12;

    /** Long enough to restart a member and renew in time. */
    private static final int SHORT_LIFE_SECONDS = 60;

    /** Members refuse an expired certificate within ten seconds, and the gateway ten seconds later. */
    private static final int EXPIRY_SECONDS = 22;

    private final Site site;
    private final SecuredCluster cluster;

    CredentialProcedures(Site site) {
        this.site = site;
        this.cluster = site.cluster();
    }

    List<Procedure> all() {
        return List.of(
                new Procedure("renew", this::renew),
                new Procedure("rotate-members-ca", random -> rotateMembers()),
                new Procedure("rotate-users-ca", this::rotateUsers),
                new Procedure("revoke", this::revoke),
                new Procedure("disable-users", this::disableUsers),
                new Procedure("rotate-signing-key", this::rotateSigningKey));
    }

    /** All holders get certificates that are about to expire, connect with them, and renew them in time. */
    private void renew(Random random) {
        for (Member member : cluster.members()) {
            cluster.kvctl().run("cert", "issue", "member", member.name(), "--host", member.host(), "--force");
        }
        cluster.users().forEach(user -> cluster.kvctl().run("cert", "issue", "user", user, "--force"));

        Instant expiry = Instant.now().plusSeconds(SHORT_LIFE_SECONDS);
        site.journal().note("deploy certificates that expire at " + expiry);
        Path authorities = cluster.directory().resolve("certificates");
        for (Member member : cluster.members()) {
            CertificateFiles.shorten(
                    member.certificates(),
                    authorities.resolve("ca"),
                    expiry,
                    "extendedKeyUsage = serverAuth, clientAuth",
                    "subjectAltName = IP:127.0.0.1, IP:" + member.host());
        }
        for (String user : cluster.users()) {
            CertificateFiles.shorten(
                    cluster.deployed(user), authorities.resolve("clients-ca"), expiry, "extendedKeyUsage = clientAuth");
        }
        Await.seconds(RELOAD_SECONDS);
        site.web().close();
        Member restarted = any(cluster.members(), random);
        cluster.stop(restarted);
        cluster.start(restarted);
        Await.time(expiry.minusSeconds(RELOAD_SECONDS + 5));

        cluster.deployCertificates();
        restarted.awaitReady();
        Await.time(expiry.plusSeconds(EXPIRY_SECONDS));
        cluster.kvctl().run("cert", "show", "--members");
    }

    private void rotateMembers() {
        rotate("members");
        cluster.kvctl().run("cert", "show", "--members");
    }

    private void rotateUsers(Random random) {
        String user = any(cluster.users(), random);
        Path old = keepAcceptedCopy(user, "before-rotation");
        rotate("users");
        requireRefused(user, old, "a certificate of the replaced CA");
    }

    private void rotate(String authority) {
        for (int step = 1; step <= 3; step++) {
            cluster.kvctl().run("cert", "rotate", authority);
            cluster.deployCertificates();
            Await.seconds(RELOAD_SECONDS);
        }
    }

    /** The issuer replaces its key. Services must keep their connections beyond the last token of the former key. */
    private void rotateSigningKey(Random random) {
        String user = any(cluster.tokenUsers(), random);
        Path old = cluster.tokens().longLived(user);
        List<String> probe = List.of("put " + SecuredCluster.probeKey(user) + " x");
        withToken(user, old).batch(probe);

        cluster.tokens().rotateKey();
        // Members also fetch the keys within this time.
        int seconds = (int) TokenFiles.LIFETIME.toSeconds() + RELOAD_SECONDS;
        Await.seconds(seconds);
        String closed = "ratiskv_jwt_refused_tokens_total{reason='not_renewed'}";
        if (site.measures("%1$s > 0 unless %1$s == %1$s offset %2$ds".formatted(closed, seconds))) {
            throw new Finding("a member has closed a connection whose token was not renewed");
        }
        if (withToken(user, old)
                        .with("KVCTL_TIMEOUT", "10s")
                        .attemptBatch(probe)
                        .code()
                == 0) {
            throw new Finding("the members still accept a token of the withdrawn key");
        }
        withToken(user, cluster.tokens().renewed(user)).batch(probe);
    }

    private Kvctl withToken(String user, Path token) {
        return cluster.kvctl()
                .with(
                        "KVCTL_CERTIFICATES",
                        cluster.deployed(user).resolve("ca.crt").toString())
                .with("KVCTL_TOKEN_FILE", token.toString());
    }

    /** A user's key is lost. Nobody knows whether that happened before or after its latest renewal. */
    private void revoke(Random random) {
        String user = any(cluster.users(), random);
        Path earlier = keepAcceptedCopy(user, "before-renewal");
        cluster.issue(user);
        Path latest = keepAcceptedCopy(user, "after-renewal");
        String file = cluster.issued(user).resolve("tls.crt").toString();
        if (random.nextBoolean()) {
            cluster.kvctl().run("user", "revoke-certificates", user);
            cluster.issue(user);
        } else {
            cluster.issue(user);
            cluster.kvctl().run("user", "revoke-certificates", user, "--except", file);
        }
        requireRefused(user, latest, "the revoked certificate");
        requireRefused(user, earlier, "the certificate from before the renewal");
    }

    /** Disables each service's user in turn, while the other services continue. */
    private void disableUsers(Random random) {
        for (String user : cluster.serviceUsers()) {
            cluster.kvctl().run("user", "disable", user);
            Instant end = Instant.now().plusSeconds(5 + random.nextInt(20));
            requireRefused(user, cluster.deployed(user), "the certificate of the disabled account");
            site.judge().awaitWorkingOrRed();
            Await.time(end);
            cluster.kvctl().run("user", "enable", user);
            site.judge().awaitGreen();
        }
    }

    /** Copies the user's files. They must be accepted now, so that a later refusal proves something. */
    private Path keepAcceptedCopy(String user, String name) {
        Path copy = CertificateFiles.copy(
                cluster.deployed(user), cluster.directory().resolve("copies/" + name));
        Await.until("the gateway to accept the certificate of " + user, () -> gatewayAccepts(user, copy));
        return copy;
    }

    private void requireRefused(String user, Path certificates, String what) {
        Kvctl.Result result = cluster.kvctl()
                .with("KVCTL_CERTIFICATES", certificates.toString())
                .with("KVCTL_TIMEOUT", "10s")
                .attemptBatch(List.of("put " + SecuredCluster.probeKey(user) + " x"));
        if (result.code() == 0) {
            throw new Finding("the members still accept " + what + " of user " + user);
        }
        if (!Await.within(Duration.ofSeconds(EXPIRY_SECONDS), () -> !gatewayAccepts(user, certificates))) {
            throw new Finding("the gateway still accepts " + what + " of user " + user);
        }
    }

    private boolean gatewayAccepts(String user, Path certificates) {
        try (GatewayClient client = new GatewayClient(cluster.gateway(), user, certificates)) {
            return client.write().isEmpty();
        }
    }
}
