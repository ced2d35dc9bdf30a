package io.ratiskv.spring.internal.client;

import io.ratiskv.client.InvalidArgumentException;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvClientBuilder;
import io.ratiskv.spring.KvProperties;
import io.ratiskv.spring.KvSetupException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.SslBundles;

/** Creates clients from the properties {@code ratis-kv.*}, and reports invalid values by their property names. */
public final class ClientFactory {
    private ClientFactory() {}

    /**
     * Returns a builder with the settings of the properties.
     *
     * @param applicationName the name of the client if {@code ratis-kv.name} is not set
     * @param bundles null if Spring has none, as while it imports configuration
     * @throws KvSetupException if a property is missing or invalid; the message names it
     */
    public static KvClientBuilder builder(
            KvProperties properties, String applicationName, @Nullable SslBundles bundles) {
        if (properties.endpoints().isEmpty()) {
            throw new KvSetupException(
                    "The property ratis-kv.endpoints is missing.",
                    "Set ratis-kv.endpoints to one or more members, for example 127.0.0.1:7101 for a cluster"
                            + " that 'kvctl up' has started.",
                    null);
        }
        if (properties.certificates() != null && properties.authorities() != null) {
            throw new KvSetupException(
                    "Both ratis-kv.certificates and ratis-kv.authorities are set.",
                    "Keep ratis-kv.certificates if the application has its own certificate; otherwise keep"
                            + " ratis-kv.authorities.",
                    null);
        }
        if (properties.transactions().group() == null
                && (properties.transactions().join()
                        || !properties.transactions().databases().isEmpty())) {
            throw new KvSetupException(
                    "The property ratis-kv.transactions.group is missing.",
                    "Set ratis-kv.transactions.group to one name for all services that take part in each other's"
                            + " transactions, or remove the other properties of ratis-kv.transactions.*.",
                    null);
        }
        KvClientBuilder builder = KvClient.builder()
                .endpoints(properties.endpoints())
                .name(properties.name() == null ? applicationName : properties.name())
                .deadline(properties.deadline());
        if (properties.clusterId() != null) {
            builder.clusterId(properties.clusterId());
        }
        if (properties.identity() != null) {
            builder.identity(properties.identity());
        }
        if (properties.certificates() != null) {
            builder.certificates(properties.certificates());
        }
        if (properties.authorities() != null) {
            builder.trust(properties.authorities());
        }
        if (properties.sslBundle() != null) {
            builder.keyStores(keyStores(properties, properties.sslBundle(), bundles));
        }
        if (properties.tokenFile() != null) {
            if (properties.user() != null) {
                throw new KvSetupException(
                        "Both ratis-kv.token-file and ratis-kv.user are set.", "Keep only one of them.", null);
            }
            builder.tokenFile(properties.tokenFile());
        } else if (properties.user() != null) {
            builder.login(properties.user(), password(properties));
        }
        return builder;
    }

    static Supplier<String> password(KvProperties properties) {
        String password = properties.password();
        Path file = properties.passwordFile();
        if (file == null) {
            if (password == null) {
                throw new KvSetupException(
                        "ratis-kv.user is set, but ratis-kv.password is not.",
                        "Set ratis-kv.password or ratis-kv.password-file, or remove ratis-kv.user if the certificate names the user.",
                        null);
            }
            return () -> password;
        }
        if (password != null) {
            throw new KvSetupException(
                    "Both ratis-kv.password and ratis-kv.password-file are set.",
                    "Keep only one of these properties.",
                    null);
        }
        passwordIn(file);
        return () -> passwordIn(file);
    }

    private static String passwordIn(Path file) {
        String remedy = "Set ratis-kv.password-file to a readable file with the password on a single line.";
        List<String> lines;
        try {
            lines = Files.readAllLines(file);
        } catch (IOException e) {
            throw new KvSetupException("The password file " + file + " cannot be read: " + e, remedy, e);
        }
        if (lines.isEmpty() || lines.get(0).isEmpty() || !lines.stream().skip(1).allMatch(String::isBlank)) {
            throw new KvSetupException("The password file " + file + " is empty or has several lines.", remedy, null);
        }
        return lines.get(0);
    }

    private static SslBundleKeyStores keyStores(KvProperties properties, String bundle, @Nullable SslBundles bundles) {
        if (properties.certificates() != null || properties.authorities() != null) {
            throw new KvSetupException(
                    "ratis-kv.ssl-bundle is set together with ratis-kv.certificates or ratis-kv.authorities.",
                    "Keep only one of these properties.",
                    null);
        }
        if (bundles == null) {
            throw new KvSetupException(
                    "ratis-kv.ssl-bundle is set, but Spring's SSL bundles are not available: they need"
                            + " SslAutoConfiguration, and do not exist yet while spring.config.import=ratis-kv: is read.",
                    "Use ratis-kv.certificates or ratis-kv.authorities instead.",
                    null);
        }
        return new SslBundleKeyStores(bundles, bundle);
    }

    /**
     * Builds the client.
     *
     * @throws KvSetupException if the client rejects a value
     */
    public static KvClient build(KvClientBuilder builder) {
        try {
            return builder.build();
        } catch (InvalidArgumentException wrong) {
            throw new KvSetupException(
                    "A property of ratis-kv.* has an invalid value: " + wrong.getMessage(),
                    "Correct " + propertyOf(wrong.field()) + ".",
                    wrong);
        }
    }

    private static String propertyOf(String field) {
        return switch (field) {
            case "keyStores" -> "the SSL bundle that ratis-kv.ssl-bundle names";
            case "trust" -> "ratis-kv.authorities";
            case "login" -> "ratis-kv.user, which also requires ratis-kv.authorities";
            case "token" -> "ratis-kv.token-file, which requires ratis-kv.authorities";
            default -> "ratis-kv." + field.replaceAll("([A-Z])", "-$1").toLowerCase(Locale.ROOT);
        };
    }
}
