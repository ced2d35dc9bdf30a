package io.ratiskv.spring.internal.support;

import io.ratiskv.client.internal.defaults.Defaults;
import io.ratiskv.spring.KvSetupException;
import io.ratiskv.spring.KvTransactional;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.core.env.Environment;

/** Fails a strict startup for a problem of transactions. Otherwise, logs it and keeps it for the health details. */
public final class StartupProblems {
    private static final String SETTING = "ratis-kv.transactions.strict-startup";
    private static final Logger LOG = LoggerFactory.getLogger(KvTransactional.class);

    private final Environment environment;
    private final ObjectProvider<Defaults> defaults;
    private final List<String> reported = new CopyOnWriteArrayList<>();

    public StartupProblems(Environment environment, ObjectProvider<Defaults> defaults) {
        this.environment = environment;
        this.defaults = defaults;
    }

    public void report(String problem, String remedy) {
        if (ChosenDefaults.isOn(SETTING, Defaults.Change.STRICT_STARTUP, environment, defaults)) {
            throw new KvSetupException(problem, remedy + " To start anyway, set " + SETTING + "=false.", null);
        }
        LOG.warn("{} {}", problem, remedy);
        reported.add(problem);
    }

    public List<String> reported() {
        return List.copyOf(reported);
    }
}
