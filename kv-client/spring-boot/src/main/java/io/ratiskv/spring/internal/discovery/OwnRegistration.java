package io.ratiskv.spring.internal.discovery;

import static java.util.Objects.requireNonNullElse;
import static java.util.Objects.requireNonNullElseGet;

import io.ratiskv.spring.KvProperties;
import java.net.URI;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.core.env.Environment;
import org.springframework.util.function.SingletonSupplier;

/** Describes the application's own instance. Its port is known once the web server has started. */
final class OwnRegistration implements Registration {
    private final KvProperties.Discovery settings;
    private final Environment environment;
    private final SingletonSupplier<String> host;
    private final Map<String, String> metadata;

    OwnRegistration(KvProperties.Discovery settings, Environment environment, Supplier<String> localAddress) {
        this.settings = settings;
        this.environment = environment;
        this.metadata = new TreeMap<>(settings.metadata());
        this.host = SingletonSupplier.of(() -> {
            String given = requireNonNullElse(settings.host(), environment.getProperty("server.address", ""));
            return given.matches("[\\[\\]0.:]*") ? localAddress.get() : given;
        });
    }

    @Override
    public String getInstanceId() {
        return requireNonNullElseGet(settings.instanceId(), () -> getHost() + ":" + getPort());
    }

    @Override
    public String getServiceId() {
        return requireNonNullElse(settings.service(), environment.getProperty("spring.application.name", ""));
    }

    @Override
    public String getHost() {
        return host.obtain();
    }

    /** Returns 0 without a web server. */
    @Override
    public int getPort() {
        return requireNonNullElse(settings.port(), environment.getProperty("local.server.port", Integer.class, 0));
    }

    @Override
    public boolean isSecure() {
        return requireNonNullElse(
                settings.secure(),
                environment.getProperty("server.ssl.enabled", Boolean.class, true)
                        && Stream.of("bundle", "key-store", "certificate")
                                .anyMatch(name -> environment.containsProperty("server.ssl." + name)));
    }

    @Override
    public URI getUri() {
        return URI.create(Instance.addressOf(this));
    }

    /** The application may change the map until the instance registers. */
    @Override
    public synchronized Map<String, String> getMetadata() {
        String management = environment.getProperty("local.management.port");
        if (management != null && !management.equals(environment.getProperty("local.server.port"))) {
            metadata.putIfAbsent("management.port", management);
        }
        return metadata;
    }
}
