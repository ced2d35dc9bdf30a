package io.ratiskv.protocol.tls;

/** The files of a certificate directory. */
public enum CertificateFile {
    /** This side's certificate, followed by those of intermediate CAs. */
    CERTIFICATE("tls.crt"),
    /** Its private key: PKCS#8, PKCS#1 or SEC 1. */
    KEY("tls.key"),
    /** The CAs that sign members' certificates. */
    MEMBERS_CA("ca.crt"),
    /** The CAs that sign users' certificates. Only members read this file, and it may be absent. */
    USERS_CA("clients-ca.crt");

    private final String fileName;

    CertificateFile(String fileName) {
        this.fileName = fileName;
    }

    public String fileName() {
        return fileName;
    }
}
