package io.ratiskv.spring;

import io.ratiskv.client.InvalidArgumentException;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvClientBuilder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.ConstructorBinding;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.ssl.SslBundles;

/**
 * What {@code ratis-kv.*} says. Each is described for editors in {@code spring-configuration-metadata.json}.
 *
 * @param endpoints some or all members, {@code host:port}
 * @param clusterId null: any cluster
 * @param identity null: a random one
 * @param certificates directory of the application's own certificate; null: none
 * @param authorities file with those that sign members, for an application without a certificate; null: none
 * @param sslBundle name of a Spring SSL bundle, in place of these two; null: none
 * @param user that logs in by password; null: none
 */
@ConfigurationProperties(prefix = "ratis-kv", ignoreUnknownFields = false)
public record KvProperties(
        @DefaultValue({}) List<String> endpoints,
        @Nullable String name,
        @Nullable String clusterId,
        @Nullable String identity,
        @DefaultValue("10s") Duration deadline,
        @Nullable Path certificates,
        @Nullable Path authorities,
        @Nullable String sslBundle,
        @Nullable String user,
        @Nullable String password,
        @DefaultValue("WARN") Unreachable ifUnreachable,
        @DefaultValue Listeners listeners,
        @DefaultValue Cache cache,
        @DefaultValue Locks locks,
        @DefaultValue Transactions transactions,
        @DefaultValue Sagas sagas,
        @DefaultValue Map<String, KvQueueProperties> queues,
        @DefaultValue Declarations declarations) {
    /** Spring binds the properties with this constructor. */
    @ConstructorBinding
    public KvProperties {}

    /** With the defaults for all further properties. */
    public KvProperties(
            List<String> endpoints,
            @Nullable String name,
            @Nullable String clusterId,
            @Nullable String identity,
            Duration deadline,
            @Nullable Path certificates,
            @Nullable Path authorities,
            @Nullable String user,
            @Nullable String password,
            Unreachable ifUnreachable,
            Listeners listeners,
            Cache cache,
            Locks locks,
            Transactions transactions,
            Sagas sagas) {
        this(
                endpoints,
                name,
                clusterId,
                identity,
                deadline,
                certificates,
                authorities,
                null,
                user,
                password,
                ifUnreachable,
                listeners,
                cache,
                locks,
                transactions,
                sagas,
                Map.of(),
                new Declarations(true));
    }

    /**
     * Queues and bindings that are declared as beans or properties.
     *
     * @param enabled whether they are created at startup
     */
    public record Declarations(@DefaultValue("true") boolean enabled) {}

    /** What becomes of an application that starts while no member answers. */
    public enum Unreachable {
        /** It starts, and its log and its health say so. */
        WARN,
        /** It does not start. */
        FAIL,
        /** Nobody asks. */
        IGNORE
    }

    /**
     * Methods with {@link KvListener}.
     *
     * @param enabled whether they are called
     */
    public record Listeners(@DefaultValue("true") boolean enabled) {}

    /**
     * Spring's cache in the store.
     *
     * @param prefix of its keys; null: there is none
     * @param timeToLive of entries; zero: until they are evicted
     * @param timesToLive by cache name, instead of {@code timeToLive}
     * @param timeout how long a caller waits for a lookup or a write
     * @param legacyKeys whether instances of release 0.2 can share the caches
     * @param serialFilter pattern of the classes that the Java format may load; null: all
     */
    public record Cache(
            @Nullable String prefix,
            @DefaultValue("1h") Duration timeToLive,
            @DefaultValue Map<String, Duration> timesToLive,
            @DefaultValue("1s") Duration timeout,
            @DefaultValue("JAVA") Format format,
            @DefaultValue("true") boolean legacyKeys,
            @Nullable String serialFilter) {
        /** How values are stored. */
        public enum Format {
            /** Java serialization. */
            JAVA,
            /** JSON, with the application's mapper. */
            JSON
        }

        /** Spring binds the properties with this constructor. */
        @ConstructorBinding
        public Cache {}

        /** With the defaults for all further properties. */
        public Cache(@Nullable String prefix, Duration timeToLive) {
            this(prefix, timeToLive, Map.of(), Duration.ofSeconds(1), Format.JAVA, true, null);
        }
    }

    /**
     * Locks of Spring Integration and of ShedLock.
     *
     * @param prefix of their keys
     * @param timeToLive how long others wait for a holder that has crashed
     */
    public record Locks(
            @DefaultValue("locks/") String prefix,
            @DefaultValue("10s") Duration timeToLive) {}

    /**
     * Transactions of several databases.
     *
     * @param group the same name for all services that take part in each other's; null: there are none
     * @param databases beans of type {@code DataSource}, by the names under which their databases take part
     * @param join whether requests may bring a transaction along, in which their work takes part
     * @param inboxTable name of the inbox table in each of these databases
     * @param namespace of transactions and sagas; empty: the default one
     */
    public record Transactions(
            @Nullable String group,
            @DefaultValue Map<String, String> databases,
            @DefaultValue("false") boolean join,
            @DefaultValue(INBOX) String inboxTable,
            @DefaultValue("") String namespace) {
        static final String INBOX = "inbox";

        /** Spring binds the properties with this constructor. */
        @ConstructorBinding
        public Transactions {}

        /** In the default namespace. */
        public Transactions(@Nullable String group, Map<String, String> databases, boolean join, String inboxTable) {
            this(group, databases, join, inboxTable, "");
        }

        /** With the default name of the inbox table. */
        public Transactions(@Nullable String group, Map<String, String> databases, boolean join) {
            this(group, databases, join, INBOX);
        }
    }

    /**
     * Beans of type {@code Saga}.
     *
     * @param enabled whether this process runs them
     */
    public record Sagas(@DefaultValue("true") boolean enabled) {}

    /**
     * A client as configured.
     *
     * @param applicationName for a client without a name of its own
     * @throws KvSetupException naming the property that is missing or wrong
     */
    KvClientBuilder builder(String applicationName) {
        return builder(applicationName, null);
    }

    /** @param bundles null where Spring has none, as while it imports configuration */
    KvClientBuilder builder(String applicationName, @Nullable SslBundles bundles) {
        if (endpoints.isEmpty()) {
            throw new KvSetupException(
                    "The property ratis-kv.endpoints is missing.",
                    "Set ratis-kv.endpoints to one or more members, for instance 127.0.0.1:7101 for a cluster that"
                            + " 'kvctl up' has started.",
                    null);
        }
        if (certificates != null && authorities != null) {
            throw new KvSetupException(
                    "Both ratis-kv.certificates and ratis-kv.authorities are set.",
                    "Keep ratis-kv.certificates if the application has a certificate of its own, else"
                            + " ratis-kv.authorities.",
                    null);
        }
        if (transactions.group() == null
                && (transactions.join() || !transactions.databases().isEmpty())) {
            throw new KvSetupException(
                    "The property ratis-kv.transactions.group is missing.",
                    "Set ratis-kv.transactions.group to one name for all services that take part in each other's"
                            + " transactions, or remove the other properties of ratis-kv.transactions.*.",
                    null);
        }
        KvClientBuilder builder = KvClient.builder()
                .endpoints(endpoints)
                .name(name == null ? applicationName : name)
                .deadline(deadline);
        if (clusterId != null) {
            builder.clusterId(clusterId);
        }
        if (identity != null) {
            builder.identity(identity);
        }
        if (certificates != null) {
            builder.certificates(certificates);
        }
        if (authorities != null) {
            builder.trust(authorities);
        }
        if (sslBundle != null) {
            builder.keyStores(keyStores(sslBundle, bundles));
        }
        if (user != null) {
            if (password == null) {
                throw new KvSetupException(
                        "ratis-kv.user is set, and ratis-kv.password is not.",
                        "Set ratis-kv.password, or remove ratis-kv.user if the certificate names the user.",
                        null);
            }
            builder.login(user, () -> password);
        }
        return builder;
    }

    private SslBundleKeyStores keyStores(String bundle, @Nullable SslBundles bundles) {
        if (certificates != null || authorities != null) {
            throw new KvSetupException(
                    "ratis-kv.ssl-bundle is set together with ratis-kv.certificates or ratis-kv.authorities.",
                    "Keep one of these properties.",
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
     * Builds it.
     *
     * @throws KvSetupException if the client refuses a value
     */
    static KvClient build(KvClientBuilder builder) {
        try {
            return builder.build();
        } catch (InvalidArgumentException wrong) {
            throw new KvSetupException(
                    "A property of ratis-kv.* has a value that the client refuses: " + wrong.getMessage(),
                    "Correct " + propertyOf(wrong.field()) + ".",
                    wrong);
        }
    }

    private static String propertyOf(String field) {
        return switch (field) {
            case "keyStores" -> "the SSL bundle that ratis-kv.ssl-bundle names";
            case "trust" -> "ratis-kv.authorities";
            case "login" -> "ratis-kv.user; it needs ratis-kv.authorities, too";
            default -> "ratis-kv." + field.replaceAll("([A-Z])", "-$1").toLowerCase(Locale.ROOT);
        };
    }

    /** Without the password. */
    @Override
    public String toString() {
        return "KvProperties[endpoints=" + endpoints + ", name=" + name + ", user=" + user + "]";
    }
}
