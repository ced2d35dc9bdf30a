package io.ratiskv.spring.internal.discovery;

import io.ratiskv.spring.KvProperties;
import io.ratiskv.spring.KvSetupException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.cloud.client.discovery.event.InstancePreRegisteredEvent;
import org.springframework.cloud.client.discovery.event.InstanceRegisteredEvent;
import org.springframework.cloud.client.serviceregistry.AutoServiceRegistration;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.SmartApplicationListener;

/**
 * Lists the application's instance while it accepts traffic. At shutdown, the instance leaves before anything else
 * stops, and keeps serving the callers that have not seen that yet.
 */
final class AutoRegistration implements AutoServiceRegistration, SmartApplicationListener {
    private static final Logger LOG = LoggerFactory.getLogger(AutoRegistration.class);

    private final ApplicationContext context;
    private final Registrar registrar;
    private final Registration own;
    private final KvProperties.Discovery settings;
    private volatile boolean hasRegistered;
    private volatile boolean isClosing;

    AutoRegistration(
            ApplicationContext context, Registrar registrar, Registration own, KvProperties.Discovery settings) {
        if (own.getServiceId().isBlank() || own.getServiceId().contains("/")) {
            throw new KvSetupException(
                    "The application cannot register as the service '" + own.getServiceId() + "'.",
                    "Set spring.application.name or ratis-kv.discovery.service to a name without '/', or set"
                            + " ratis-kv.discovery.register=false.",
                    null);
        }
        this.context = context;
        this.registrar = registrar;
        this.own = own;
        this.settings = settings;
    }

    @Override
    public boolean supportsEventType(Class<? extends ApplicationEvent> type) {
        return AvailabilityChangeEvent.class.isAssignableFrom(type) || ContextClosedEvent.class.isAssignableFrom(type);
    }

    @Override
    public boolean supportsAsyncExecution() {
        return false;
    }

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public void onApplicationEvent(ApplicationEvent event) {
        // The events of child contexts arrive here too, such as those of the load balancer.
        if (event.getSource() instanceof ApplicationContext source && !source.equals(context)) {
            return;
        }
        if (!(event instanceof AvailabilityChangeEvent<?> change)) {
            leave();
        } else if (change.getState().equals(ReadinessState.ACCEPTING_TRAFFIC) && !isClosing) {
            register();
        } else if (change.getState().equals(ReadinessState.REFUSING_TRAFFIC) && hasRegistered) {
            registrar.deregister(own);
        }
    }

    private void register() {
        if (own.getPort() <= 0) {
            LOG.info("The application does not register, because it has no web server and no ratis-kv.discovery.port");
        } else if (!registrar.isWanted(own)) {
            context.publishEvent(new InstancePreRegisteredEvent(this, own));
            registrar.register(own);
            hasRegistered = true;
            context.publishEvent(new InstanceRegisteredEvent<>(this, settings));
        }
    }

    private void leave() {
        isClosing = true;
        if (hasRegistered) {
            registrar.deregister(own);
            try {
                TimeUnit.MILLISECONDS.sleep(settings.shutdownDelay().toMillis());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
