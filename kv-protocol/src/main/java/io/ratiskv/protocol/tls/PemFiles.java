package io.ratiskv.protocol.tls;

import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.CRLException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Reads certificates, private keys and revocation lists from a file in PEM or DER format. Members, clients and
 * {@code kvctl cert} all read through this class. A file in another format is refused with a message that names the
 * format.
 */
public final class PemFiles {
    private static final Set<String> CERTIFICATE_LABELS = Set.of("CERTIFICATE", "X509 CERTIFICATE", "PKCS7");
    private static final String REVOCATION_LIST_LABEL = "X509 CRL";

    /** In hexadecimal: a sequence of any length whose first field is the version, 3. */
    private static final Pattern PKCS12 = Pattern.compile("30([0-7].|80|81..|82....|83......|84........)020103");

    private static final Pattern JAVA_KEY_STORE = Pattern.compile("feedfeed|cececece");
    private static final int MAGIC_BYTES = 16;
    private static final String BEGIN_IN_BASE64 = "LS0tLS1CRUdJT";

    private final String file;
    private final byte[] content;
    private final List<PemBlock> blocks;

    /** @param file as messages name it */
    PemFiles(String file, byte[] content) throws BadCertificatesException {
        this.file = file;
        this.content = content;
        this.blocks = PemBlock.of(file, content);
    }

    /** Reads one file. */
    public static PemFiles read(Path file) throws BadCertificatesException {
        return new PemFiles(file.toString(), FilesContent.contentOf(file));
    }

    /** At least one certificate, in the order of the file. */
    public List<X509Certificate> certificates() throws BadCertificatesException {
        List<X509Certificate> certificates = new ArrayList<>();
        for (byte[] der : encodings(CERTIFICATE_LABELS)) {
            try {
                factory()
                        .generateCertificates(new ByteArrayInputStream(der))
                        .forEach(certificate -> certificates.add((X509Certificate) certificate));
            } catch (CertificateException e) {
                throw new BadCertificatesException(file + " has a damaged certificate: " + e.getMessage(), e);
            }
        }
        if (certificates.isEmpty()) {
            throw missing("certificate");
        }
        return certificates;
    }

    /** The first private key of the file. */
    public PrivateKey key() throws BadCertificatesException {
        if (isDer()) {
            return PrivateKeys.decode(file, content);
        }
        for (PemBlock block : blocks) {
            if (block.label().equals("OPENSSH PRIVATE KEY")) {
                throw new BadCertificatesException(
                        file + " has a key in OpenSSH format; TLS needs PKCS#8, PKCS#1 or SEC 1");
            }
            if (block.label().endsWith("PRIVATE KEY")) {
                if (block.isEncrypted()) {
                    throw PrivateKeys.encrypted(file);
                }
                return PrivateKeys.decode(file, block.bytes(file));
            }
        }
        throw missing("private key");
    }

    /** At least one revocation list. */
    public List<X509CRL> revocationLists() throws BadCertificatesException {
        List<X509CRL> lists = new ArrayList<>();
        for (byte[] der : encodings(Set.of(REVOCATION_LIST_LABEL))) {
            try {
                lists.add((X509CRL) factory().generateCRL(new ByteArrayInputStream(der)));
            } catch (CRLException e) {
                throw new BadCertificatesException(file + " has a damaged revocation list: " + e.getMessage(), e);
            }
        }
        if (lists.isEmpty()) {
            throw missing("revocation list");
        }
        return lists;
    }

    /** The revocation lists that this file contains in addition to its certificates, if any. */
    public List<X509CRL> appendedRevocationLists() throws BadCertificatesException {
        return blocks.stream().anyMatch(block -> block.label().equals(REVOCATION_LIST_LABEL))
                ? revocationLists()
                : List.of();
    }

    /** Whether a file of this name in a certificate directory is read as a revocation list. */
    public static boolean isRevocationList(Path file) {
        String name = String.valueOf(file.getFileName());
        return name.equals("crl.pem") || (name.endsWith(".crl") && !name.startsWith("."));
    }

    private List<byte[]> encodings(Set<String> labels) throws BadCertificatesException {
        if (isDer()) {
            return List.of(content);
        }
        List<byte[]> encodings = new ArrayList<>();
        for (PemBlock block : blocks) {
            if (block.label().equals("TRUSTED CERTIFICATE")) {
                throw new BadCertificatesException(file + " has a TRUSTED CERTIFICATE, whose trust settings only"
                        + " OpenSSL understands; convert it: openssl x509 -in " + file + " -out " + file + ".pem");
            }
            if (labels.contains(block.label())) {
                encodings.add(block.bytes(file));
            }
        }
        return encodings;
    }

    private boolean isDer() {
        return blocks.isEmpty() && !beginsWith(PKCS12) && !Der.fieldsOf(content).isEmpty();
    }

    private boolean beginsWith(Pattern hex) {
        return hex.matcher(HexFormat.of().formatHex(content, 0, Math.min(content.length, MAGIC_BYTES)))
                .lookingAt();
    }

    private BadCertificatesException missing(String what) {
        return new BadCertificatesException(file + " has no " + what + actualContent());
    }

    private String actualContent() {
        if (!blocks.isEmpty()) {
            return ", only "
                    + String.join(
                            ", ",
                            blocks.stream().map(PemBlock::label).distinct().toList());
        }
        if (beginsWith(PKCS12)) {
            return " in PEM or DER format: it is a PKCS#12 key store; convert it: openssl pkcs12 -nodes -in " + file
                    + " -out " + file + ".pem";
        }
        if (beginsWith(JAVA_KEY_STORE)) {
            return " in PEM or DER format: it is a Java key store (JKS); export its entries with keytool";
        }
        String text = new String(content, StandardCharsets.ISO_8859_1);
        if (text.startsWith(BEGIN_IN_BASE64)) {
            return ": it is PEM that was encoded in Base64 once more; decode it: base64 -d " + file;
        }
        return text.isBlank() ? ": it is empty" : " in PEM or DER format";
    }

    private static CertificateFactory factory() {
        try {
            return CertificateFactory.getInstance("X.509");
        } catch (CertificateException e) {
            throw new IllegalStateException("this Java cannot read X.509", e);
        }
    }
}
