package io.ratiskv.cli.cert;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Base64;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Formats a certificate directory as a Kubernetes Secret. Mounted as a volume, the Secret yields the same directory.
 */
public final class KubernetesSecret {
    private static final Pattern NAME = Pattern.compile("[a-z0-9]([a-z0-9.-]{0,240}[a-z0-9])?");

    private KubernetesSecret() {}

    /**
     * Returns the manifest of the Secret {@code OWNER-tls}.
     *
     * @param files the contents by file name
     * @throws CertificateFileException if the name is not valid in Kubernetes
     */
    public static String manifest(String owner, Map<String, String> files) {
        if (!NAME.matcher(owner).matches()) {
            throw new CertificateFileException(
                    "'" + owner + "' is not a valid Secret name: use lower-case letters, digits, '-' and '.'");
        }
        StringBuilder yaml = new StringBuilder("""
                apiVersion: v1
                kind: Secret
                metadata:
                  name: %s-tls
                type: kubernetes.io/tls
                data:
                """.formatted(owner));
        new TreeMap<>(files)
                .forEach((name, text) -> yaml.append(
                        "  %s: %s%n".formatted(name, Base64.getEncoder().encodeToString(text.getBytes(UTF_8)))));
        return yaml.toString();
    }
}
