package io.ratiskv.protocol.tls;

/** The files of a certificate directory. */
public enum CertificateFile {
    /** The own certificate, followed by those of intermediate authorities. */
    CERTIFICATE("tls.crt"),
    /** Its private key: PKCS#8, PKCS#1 or SEC 1. */
    KEY("tls.key"),
    /** Authorities that sign members' certificates. */
    MEMBERS_CA("ca.crt"),
    /** Authorities that sign users' certificates; only members read it, and it may be absent. */
    USERS_CA("clients-ca.crt");

    private final String fileName;

    CertificateFile(String fileName) {
        this.fileName = fileName;
    }

    public String fileName() {
        return fileName;
    }
}
