package io.ratiskv.cli.archive;

import com.github.davidmoten.aws.lw.client.Credentials;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/** Supplies the credentials for each request to S3. No message contains any part of them. */
@FunctionalInterface
interface S3Credentials {
    /** Anything else is invalid in an HTTP header, and the JDK would quote it in its exception. */
    Pattern PRINTABLE = Pattern.compile("[ -~]*");

    Credentials current() throws IOException;

    /**
     * Uses the keys in the environment or else the shared credentials file. The file is read for every request, so that
     * temporary credentials can rotate.
     *
     * @param variables without empty values
     * @throws IllegalArgumentException if there are no usable credentials now
     */
    static S3Credentials of(Map<String, String> variables) {
        try {
            if (variables.containsKey("AWS_ACCESS_KEY_ID") || variables.containsKey("AWS_SECRET_ACCESS_KEY")) {
                Credentials fixed = from(variables, "the environment");
                return () -> fixed;
            }
            Path file = file(variables);
            String profile = variables.getOrDefault("AWS_PROFILE", "default");
            S3Credentials rotating = () -> from(profile(file, profile), "the profile '" + profile + "' of " + file);
            rotating.current();
            return rotating;
        } catch (IOException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    private static Path file(Map<String, String> variables) throws IOException {
        String named = variables.get("AWS_SHARED_CREDENTIALS_FILE");
        if (named != null) {
            return Path.of(named);
        }
        String home = variables.get("HOME");
        if (home != null && Files.exists(Path.of(home, ".aws", "credentials"))) {
            return Path.of(home, ".aws", "credentials");
        }
        throw new IOException("there are no credentials for S3; set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or "
                + "AWS_SHARED_CREDENTIALS_FILE");
    }

    /** Returns the settings of a profile, named like the environment variables. */
    private static Map<String, String> profile(Path file, String profile) throws IOException {
        String text;
        try {
            text = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
        } catch (IOException e) {
            String reason = e instanceof NoSuchFileException
                    ? "no such file"
                    : e instanceof AccessDeniedException ? "permission denied" : e.getMessage();
            throw new IOException("cannot read the credentials file " + file + ": " + reason, e);
        }
        Map<String, String> settings = new HashMap<>();
        boolean isInProfile = false;
        for (String line : text.lines().map(String::strip).toList()) {
            int equals = line.indexOf('=');
            if (line.startsWith("[") && line.contains("]")) {
                isInProfile = line.substring(1, line.indexOf(']')).strip().equals(profile);
            } else if (isInProfile && equals > 0) {
                settings.put(
                        line.substring(0, equals).strip().toUpperCase(Locale.ROOT),
                        line.substring(equals + 1).strip());
            }
        }
        return settings;
    }

    private static Credentials from(Map<String, String> values, String source) throws IOException {
        String id = values.getOrDefault("AWS_ACCESS_KEY_ID", "");
        String secret = values.getOrDefault("AWS_SECRET_ACCESS_KEY", "");
        String token = values.getOrDefault("AWS_SESSION_TOKEN", "");
        if (id.isEmpty() || secret.isEmpty()) {
            throw new IOException(source + " has no " + (id.isEmpty() ? "AWS_ACCESS_KEY_ID" : "AWS_SECRET_ACCESS_KEY"));
        }
        if (!PRINTABLE.matcher(id + token).matches()) {
            throw new IOException("the access key ID or session token in " + source + " is not printable ASCII");
        }
        return token.isEmpty() ? Credentials.of(id, secret) : Credentials.of(id, secret, token);
    }
}
