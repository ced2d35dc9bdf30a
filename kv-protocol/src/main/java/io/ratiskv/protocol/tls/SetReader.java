package io.ratiskv.protocol.tls;

import static io.ratiskv.protocol.tls.CertificateFile.CERTIFICATE;
import static io.ratiskv.protocol.tls.CertificateFile.KEY;
import static io.ratiskv.protocol.tls.CertificateFile.MEMBERS_CA;
import static io.ratiskv.protocol.tls.CertificateFile.USERS_CA;

import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECKey;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Turns the content of certificate files into a {@link CertificateSet}, or reports what is wrong with it. */
final class SetReader {
    private static final Map<String, String> SIGNATURES =
            Map.of("EC", "SHA256withECDSA", "RSA", "SHA256withRSA", "EdDSA", "EdDSA");

    /** The curves of TLS 1.3, as Java prints them. */
    private static final List<String> CURVES = List.of("secp256r1", "secp384r1", "secp521r1");

    private final FilesContent content;
    private final Map<String, List<X509CRL>> lists = new LinkedHashMap<>();

    /** All certificates read so far; the signatures of revocation lists are checked against them. */
    private final List<X509Certificate> read = new ArrayList<>();

    private SetReader(FilesContent content) {
        this.content = content;
    }

    /** Reads a client's trusted CAs, and its certificate if it has one. */
    static CertificateSet client(FilesContent content) throws BadCertificatesException {
        SetReader reader = new SetReader(content);
        List<X509Certificate> members = reader.authorities(MEMBERS_CA);
        boolean any = content.has(CERTIFICATE) || content.has(KEY);
        List<X509Certificate> chain = any ? reader.certificates(CERTIFICATE) : List.of();
        PrivateKey key = any ? reader.keyOf(chain) : null;
        RevocationLists revocations = reader.revocationLists();
        if (any) {
            reader.requireUsableByClient(chain, members, revocations);
        }
        return new CertificateSet(chain, key, reader.issuers(MEMBERS_CA, members, revocations), revocations, null);
    }

    /**
     * For a member, whose certificate must convince the others.
     *
     * @param previous the set that this one is to replace; null at the start
     */
    static CertificateSet member(FilesContent content, MemberNames names, @Nullable CertificateSet previous)
            throws BadCertificatesException {
        SetReader reader = new SetReader(content);
        List<X509Certificate> chain = reader.certificates(CERTIFICATE);
        PrivateKey key = reader.keyOf(chain);
        List<X509Certificate> ofMembers = reader.authorities(MEMBERS_CA);
        List<X509Certificate> ofUsers = content.has(USERS_CA) ? reader.authorities(USERS_CA) : List.of();
        RevocationLists revocations = reader.revocationLists();
        Issuers members = reader.issuers(MEMBERS_CA, ofMembers, revocations);
        Issuers users = ofUsers.isEmpty() ? null : reader.issuers(USERS_CA, ofUsers, revocations);
        reader.requireOwn(chain, members, users, names);
        Set<PublicKey> userKeys = new HashSet<>();
        if (previous != null) {
            reader.requireSameHosts(previous.chain()[0], chain.get(0), names.ownHosts());
            userKeys.addAll(previous.userKeys());
        }
        ofUsers.forEach(authority -> userKeys.add(authority.getPublicKey()));
        // The operator may give a former authority of users to the members.
        Chains.concat(chain, ofMembers).forEach(certificate -> userKeys.remove(certificate.getPublicKey()));
        return new CertificateSet(
                chain, key, members, revocations, new CertificateSet.Roles(names, users, Set.copyOf(userKeys)));
    }

    private List<X509Certificate> certificates(CertificateFile file) throws BadCertificatesException {
        PemFiles parsed = content.parse(file);
        List<X509Certificate> certificates = parsed.certificates();
        lists.put(content.nameOf(file), parsed.appendedRevocationLists());
        read.addAll(certificates);
        return certificates;
    }

    /** To be called after all certificates were read. */
    private RevocationLists revocationLists() throws BadCertificatesException {
        for (Map.Entry<String, byte[]> file : content.revocationLists().entrySet()) {
            lists.put(file.getKey(), new PemFiles(file.getKey(), file.getValue()).revocationLists());
        }
        return RevocationLists.of(lists, read);
    }

    private Issuers issuers(CertificateFile file, List<X509Certificate> authorities, RevocationLists revocations) {
        return new Issuers(content.nameOf(file), authorities, revocations);
    }

    /** An expired CA may remain in the file together with its successor. */
    private List<X509Certificate> authorities(CertificateFile file) throws BadCertificatesException {
        List<X509Certificate> authorities = certificates(file);
        for (X509Certificate authority : authorities) {
            if (!Chains.isAuthority(authority)) {
                throw new BadCertificatesException(content.nameOf(file) + " has a certificate of no authority: "
                        + authority.getSubjectX500Principal()
                        + ". Only those that sign others belong there.");
            }
        }
        if (authorities.stream().allMatch(authority -> Chains.end(authority).isBefore(Instant.now()))) {
            requireValid(content.nameOf(file), authorities.get(0));
        }
        return authorities;
    }

    private static void requireValid(String name, X509Certificate certificate) throws BadCertificatesException {
        Instant now = Instant.now();
        if (now.isAfter(Chains.end(certificate))) {
            throw new BadCertificatesException(name + " expired at " + Chains.end(certificate) + "; replace it");
        }
        if (now.isBefore(Chains.start(certificate))) {
            throw new BadCertificatesException(name + " is not valid before " + Chains.start(certificate)
                    + "; is the clock of this machine right?");
        }
    }

    private PrivateKey keyOf(List<X509Certificate> chain) throws BadCertificatesException {
        PrivateKey key = content.parse(KEY).key();
        X509Certificate own = chain.get(0);
        if (key instanceof ECKey ec && CURVES.stream().noneMatch(ec.getParams().toString()::contains)) {
            throw new BadCertificatesException(content.nameOf(KEY) + " uses the curve " + ec.getParams()
                    + ", which TLS 1.3 does not support; use P-256, P-384 or P-521");
        }
        if (fits(key, own.getPublicKey())) {
            requireValid(content.nameOf(CERTIFICATE), own);
            return key;
        }
        if (chain.stream().skip(1).anyMatch(other -> fits(key, other.getPublicKey()))) {
            throw new BadCertificatesException(content.nameOf(CERTIFICATE) + " is in the wrong order: it begins with "
                    + own.getSubjectX500Principal() + ", but the certificate of " + content.nameOf(KEY)
                    + " must come first, followed by its authorities");
        }
        throw new BadCertificatesException(content.nameOf(KEY) + " is not the key of " + content.nameOf(CERTIFICATE)
                + ": both must be replaced together");
    }

    private static boolean fits(PrivateKey key, PublicKey publicKey) {
        String algorithm = SIGNATURES.get(key.getAlgorithm());
        if (algorithm == null || !key.getAlgorithm().equals(publicKey.getAlgorithm())) {
            return false;
        }
        try {
            byte[] sample = {1, 2, 3};
            Signature signing = Signature.getInstance(algorithm);
            signing.initSign(key);
            signing.update(sample);
            Signature verifying = Signature.getInstance(algorithm);
            verifying.initVerify(publicKey);
            verifying.update(sample);
            return verifying.verify(signing.sign());
        } catch (GeneralSecurityException anotherKey) {
            return false;
        }
    }

    /**
     * A client does not know the users' authorities, so only faults that every member would find are refused here. An
     * expired issuer is none of them: members may trust a renewed certificate for the same key.
     */
    private void requireUsableByClient(
            List<X509Certificate> chain, List<X509Certificate> members, RevocationLists revocations)
            throws BadCertificatesException {
        if (!MemberUse.allowsClient(chain.get(0))) {
            throw new BadCertificatesException(
                    content.nameOf(CERTIFICATE) + " does not allow \"client auth\" in its extended key usage");
        }
        List<X509Certificate> path = Chains.path(chain, members);
        for (X509Certificate certificate : path) {
            Optional<String> list = revocations.revoking(certificate, path);
            if (list.isPresent()) {
                throw new BadCertificatesException(
                        content.nameOf(CERTIFICATE) + " cannot be used: " + certificate.getSubjectX500Principal()
                                + " was revoked by the revocation list in " + list.get());
            }
        }
    }

    private void requireOwn(List<X509Certificate> chain, Issuers members, @Nullable Issuers users, MemberNames names)
            throws BadCertificatesException {
        X509Certificate own = chain.get(0);
        if (!MemberUse.isAllowedBy(own)) {
            throw new BadCertificatesException(content.nameOf(CERTIFICATE)
                    + " must allow both \"server auth\" and \"client auth\", since members also connect to each other");
        }
        X509Certificate[] shown = chain.toArray(X509Certificate[]::new);
        try {
            members.checkCaller(shown);
            members.checkCalled(shown);
        } catch (RefusedCertificateException e) {
            String problem = e.reason() == RefusedCertificateException.Reason.UNKNOWN_AUTHORITY
                    ? " was not signed by an authority in " + content.nameOf(MEMBERS_CA)
                    : " would be refused by clients and other members";
            throw new BadCertificatesException(content.nameOf(CERTIFICATE) + problem + ": " + e.getMessage(), e);
        }
        if (!names.permits(own)) {
            throw new BadCertificatesException(content.nameOf(CERTIFICATE) + " is for " + CertificateNames.of(own)
                    + ", none of which is a member's name in security.member-names");
        }
        if (users != null) {
            requireApart(members, users, shown);
        }
    }

    /** A renewal must not lose a host by which the cluster reaches this member. */
    private void requireSameHosts(X509Certificate present, X509Certificate next, Set<String> ownHosts)
            throws BadCertificatesException {
        List<String> lost = ownHosts.stream()
                .filter(host -> CertificateNames.isValidFor(present, host) && !CertificateNames.isValidFor(next, host))
                .sorted()
                .toList();
        if (!lost.isEmpty()) {
            throw new BadCertificatesException(content.nameOf(CERTIFICATE) + " is for " + CertificateNames.of(next)
                    + " and not for " + lost + ", by which clients and members connect to this member; issue a"
                    + " certificate that includes these hosts");
        }
    }

    /** No certificate that the users' CAs sign may be accepted as a member's. */
    private void requireApart(Issuers members, Issuers users, X509Certificate[] own) throws BadCertificatesException {
        for (X509Certificate user : users.certificates()) {
            for (X509Certificate member : members.certificates()) {
                if (user.getPublicKey().equals(member.getPublicKey())) {
                    throw new BadCertificatesException("The same authority, " + member.getSubjectX500Principal()
                            + ", is in " + content.nameOf(MEMBERS_CA) + " and in " + content.nameOf(USERS_CA)
                            + ": every user could pass for a member. Use two authorities.");
                }
                if (Chains.issued(member, user)) {
                    throw new BadCertificatesException("An authority in " + content.nameOf(USERS_CA) + ", "
                            + user.getSubjectX500Principal() + ", was signed by one in " + content.nameOf(MEMBERS_CA)
                            + ": every user could pass for a member. Use two authorities.");
                }
            }
        }
        if (users.areIssuersOf(own)) {
            throw new BadCertificatesException(
                    content.nameOf(CERTIFICATE) + " was also signed by an authority in " + content.nameOf(USERS_CA)
                            + ": other members would take this one for a user. Use two authorities.");
        }
    }
}
