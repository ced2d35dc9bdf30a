package io.ratiskv.protocol.tls;

import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/** Takes the user name from a certificate, as the setting {@code security.user-name} says. Immutable. */
public final class UserNames {
    /** The only common name of the subject. */
    public static final UserNames COMMON_NAME = new UserNames(List.of("CN"));

    private static final List<String> ATTRIBUTES = List.of("CN", "UID", "OU", "O", "EMAILADDRESS", "SERIALNUMBER");
    private static final String LAST = "last:";
    private static final String SPIFFE = "spiffe://";

    /** The final slash keeps {@code example.org} from matching {@code example.org.other}. */
    private static final Pattern SPIFFE_PREFIX = Pattern.compile("spiffe://[a-z0-9._-]+/([A-Za-z0-9._-]+/)*");

    private final List<String> sources;

    private UserNames(List<String> sources) {
        this.sources = List.copyOf(sources);
    }

    /**
     * Parses a comma-separated list of sources; the first that yields a name is used.
     *
     * @throws IllegalArgumentException with a message that continues the name of the setting or option
     */
    public static UserNames parse(String text) {
        List<String> sources = new ArrayList<>();
        for (String part : text.split(",", -1)) {
            sources.add(source(part.strip()));
        }
        return new UserNames(sources);
    }

    private static String source(String text) {
        if (SPIFFE_PREFIX.matcher(text).matches()) {
            return text;
        }
        String prefix = text.startsWith(LAST) ? LAST : "";
        String attribute = text.substring(prefix.length()).toUpperCase(Locale.ROOT);
        if (!ATTRIBUTES.contains(attribute)) {
            throw new IllegalArgumentException("has \"" + text + "\", which is neither one of " + ATTRIBUTES
                    + ", optionally after last:, nor a SPIFFE prefix that ends with a slash, such as"
                    + " spiffe://example.org/");
        }
        return prefix + attribute;
    }

    /** Empty if the certificate names no user; {@link #whyNone} then says why. */
    public Optional<String> of(X509Certificate certificate) {
        return sources.stream()
                .flatMap(source -> name(source, certificate).stream())
                .filter(name -> !name.isEmpty())
                .findFirst();
    }

    private static Optional<String> name(String source, X509Certificate certificate) {
        List<String> values = values(source, certificate);
        if (source.startsWith(LAST) && !values.isEmpty()) {
            return Optional.of(values.get(values.size() - 1));
        }
        if (values.size() != 1) {
            return Optional.empty();
        }
        return source.startsWith(SPIFFE)
                ? Optional.of(values.get(0))
                        .filter(id -> id.startsWith(source))
                        .map(id -> id.substring(source.length()))
                : Optional.of(values.get(0));
    }

    private static List<String> values(String source, X509Certificate certificate) {
        return source.startsWith(SPIFFE)
                ? CertificateNames.uris(certificate)
                : CertificateNames.subjectValues(
                        certificate, source.startsWith(LAST) ? source.substring(LAST.length()) : source);
    }

    /** Explains why {@link #of} is empty for this certificate. */
    public String whyNone(X509Certificate certificate) {
        List<String> found = new ArrayList<>();
        for (String source : sources) {
            List<String> values = values(source, certificate);
            String what = source.startsWith(SPIFFE) ? "URI" : source.replace(LAST, "");
            found.add(
                    values.isEmpty()
                            ? "no " + what
                            : (values.size() > 1 ? "more than one " : "the ") + what + " " + values);
        }
        return Issuers.describe(certificate) + " names no user: security.user-name is " + this + ", and it has "
                + String.join(" and ", found);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof UserNames names && sources.equals(names.sources);
    }

    @Override
    public int hashCode() {
        return sources.hashCode();
    }

    @Override
    public String toString() {
        return String.join(",", sources);
    }
}
