package io.ratiskv.spring;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.ConstructorBinding;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The properties {@code ratis-kv.*}. Their descriptions for IDEs are in {@code spring-configuration-metadata.json}.
 *
 * @param endpoints the addresses of some or all members, as {@code host:port}
 * @param name the name of the client in the members' logs, or null for {@code spring.application.name}
 * @param clusterId the ID that the cluster must have, or null to accept any cluster
 * @param identity a stable name of this process, or null for a random one
 * @param deadline the time limit for one call, including all retries
 * @param certificates the directory with the application's certificate, its key and the CA certificates, or null
 * @param authorities the file with the CA certificates, for an application without a certificate, or null
 * @param sslBundle the name of a Spring SSL bundle to use instead of {@code certificates} or {@code authorities}, or
 *     null
 * @param user the user who logs in with a password, or null
 * @param password the password of {@code user}
 * @param ifUnreachable what to do if no member responds at startup
 * @param listeners the properties {@code ratis-kv.listeners.*}
 * @param cache the properties {@code ratis-kv.cache.*}
 * @param locks the properties {@code ratis-kv.locks.*}
 * @param transactions the properties {@code ratis-kv.transactions.*}
 * @param sagas the properties {@code ratis-kv.sagas.*}
 * @param queues the queues and bindings to declare, by queue name
 * @param declarations the properties {@code ratis-kv.declarations.*}
 * @param required whether the application needs the cluster to serve requests, or null; see {@link #requiresCluster}
 * @param outbox the properties {@code ratis-kv.outbox.*}
 * @param sync the properties {@code ratis-kv.sync.*}
 * @param passwordFile a file with the password of {@code user}, which is read for each login, or null
 * @param tokenFile a file with a signed token (JWT), in place of {@code user}, or null
 * @param consulFormat the layout of imported keys if they come from Spring Cloud Consul, or null
 * @param discovery the properties {@code ratis-kv.discovery.*}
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
        @DefaultValue Declarations declarations,
        @Nullable Boolean required,
        @DefaultValue Outbox outbox,
        @DefaultValue KvSyncProperties sync,
        @Nullable Path passwordFile,
        @Nullable Path tokenFile,
        @Nullable ConsulFormat consulFormat,
        @DefaultValue Discovery discovery) {
    /**
     * Returns whether the health status is DOWN while the cluster does not respond. Unless {@code required} is set,
     * this is false for an application with an outbox, sync jobs or service discovery, which are designed to work
     * through an outage.
     */
    public boolean requiresCluster() {
        return required != null ? required : outbox.name() == null && !sync.runsJobs() && !discovery.enabled();
    }

    /** The values of {@code spring.cloud.consul.config.format} that an import can read. */
    public enum ConsulFormat {
        /** Each slash in a key stands for a dot. */
        KEY_VALUE,
        /** The key {@code data} has a YAML document. */
        YAML,
        /** The key {@code data} has a properties file. */
        PROPERTIES
    }

    /**
     * The properties of service discovery through Spring Cloud.
     *
     * @param enabled whether the application looks up services in the store
     * @param registry the name of the registry, which is the prefix of its keys
     * @param register whether the application also registers itself
     * @param service the name of its service, or null for {@code spring.application.name}
     * @param instanceId the name of this instance, or null for its host and port
     * @param host the host that callers connect to, or null for an address of this machine
     * @param port the port that callers connect to, or null for that of the web server
     * @param secure whether callers use HTTPS, or null for the setting of the web server
     * @param metadata what else the instance publishes
     * @param timeToLive how long a crashed instance stays listed
     * @param shutdownDelay how long the instance keeps serving after it has left the registry
     */
    public record Discovery(
            @DefaultValue("false") boolean enabled,
            @DefaultValue("services") String registry,
            @DefaultValue("true") boolean register,
            @Nullable String service,
            @Nullable String instanceId,
            @Nullable String host,
            @Nullable Integer port,
            @Nullable Boolean secure,
            @DefaultValue Map<String, String> metadata,
            @DefaultValue("10s") Duration timeToLive,
            @DefaultValue("2s") Duration shutdownDelay) {}

    /**
     * The properties of the {@link KvOutbox}.
     *
     * @param name the name of the outbox, which is unique in the cluster, or null if the application has none
     * @param dataSource the name of its {@code DataSource} bean, or null for the only or primary one
     * @param table its table, as {@code table} or {@code schema.table}, or null for {@code kv_outbox}
     * @param createTables whether missing tables are created
     * @param relay whether this process moves the committed rows to the store
     * @param keepRelayed how long relayed rows are kept for a restore of the store, or null for the default
     */
    public record Outbox(
            @Nullable String name,
            @Nullable String dataSource,
            @Nullable String table,
            @DefaultValue("true") boolean createTables,
            @DefaultValue("true") boolean relay,
            @Nullable Duration keepRelayed) {}

    /**
     * The properties of the queues and bindings that are declared as beans or properties.
     *
     * @param enabled whether they are created at startup
     */
    public record Declarations(@DefaultValue("true") boolean enabled) {}

    /** What an application does if no member responds at startup. */
    public enum Unreachable {
        /** The application starts, and reports the problem in its log and its health endpoint. */
        WARN,
        /** The application fails to start. */
        FAIL,
        /** The application starts without checking the cluster. */
        IGNORE
    }

    /**
     * The properties of {@link KvListener} methods.
     *
     * @param enabled whether the methods are called
     */
    public record Listeners(@DefaultValue("true") boolean enabled) {}

    /**
     * The properties of the {@link KvCacheManager}.
     *
     * @param prefix the prefix of its keys, or null if the starter creates no cache manager
     * @param timeToLive the time to live of entries, or zero to keep them until they are evicted
     * @param timesToLive overrides of {@code timeToLive}, by cache name
     * @param timeout how long a caller waits for a lookup or a write
     * @param format how values are encoded
     * @param serialFilter the {@link java.io.ObjectInputFilter} pattern of the classes that the Java format may load,
     *     or null to allow all
     */
    public record Cache(
            @Nullable String prefix,
            @DefaultValue("1h") Duration timeToLive,
            @DefaultValue Map<String, Duration> timesToLive,
            @DefaultValue("1s") Duration timeout,
            @DefaultValue("JAVA") Format format,
            @Nullable String serialFilter) {
        /** How values are stored. */
        public enum Format {
            /** Java serialization. */
            JAVA,
            /** JSON, with the application's mapper. */
            JSON
        }

        /** The constructor that Spring uses to bind the properties. */
        @ConstructorBinding
        public Cache {}

        /** Uses the defaults for all other properties. */
        public Cache(@Nullable String prefix, Duration timeToLive) {
            this(prefix, timeToLive, Map.of(), Duration.ofSeconds(1), Format.JAVA, null);
        }
    }

    /**
     * The properties of the locks for Spring Integration and ShedLock.
     *
     * @param prefix the prefix of their keys
     * @param timeToLive how long a lock remains held after its holder has crashed
     */
    public record Locks(
            @DefaultValue("locks/") String prefix,
            @DefaultValue("10s") Duration timeToLive) {}

    /**
     * The properties of global transactions, which span several databases.
     *
     * @param group the name that is shared by all services that take part in each other's transactions, or null to
     *     disable global transactions
     * @param databases the names of the {@code DataSource} beans that take part, by database name
     * @param join whether an incoming HTTP request may join the caller's transaction
     * @param inboxTable the name of the inbox table in each of these databases
     * @param namespace the namespace of transactions and sagas, or empty for the default namespace
     */
    public record Transactions(
            @Nullable String group,
            @DefaultValue Map<String, String> databases,
            @DefaultValue("false") boolean join,
            @DefaultValue("inbox") String inboxTable,
            @DefaultValue("") String namespace) {}

    /**
     * The properties of the beans of type {@code Saga}.
     *
     * @param enabled whether this process runs them
     */
    public record Sagas(@DefaultValue("true") boolean enabled) {}

    /** Returns a summary that omits the password. */
    @Override
    public String toString() {
        return "KvProperties[endpoints=" + endpoints + ", name=" + name + ", user=" + user + "]";
    }
}
