package io.ratiskv.jepsen.system;

import java.time.Instant;
import java.util.List;
import java.util.Map;

/** An application with one user and no services. */
record IdleApplication(Cluster cluster) implements Application {
    @Override
    public void start() {
        cluster.addUser("idle", List.of("read-write idle/ --prefix"));
    }

    @Override
    public List<Procedure> procedures() {
        return List.of();
    }

    @Override
    public void upgrade(Release release) {}

    @Override
    public void adoptDefaults() {}

    @Override
    public Map<String, String> metrics() {
        return Map.of();
    }

    @Override
    public List<String> red() {
        return List.of();
    }

    @Override
    public List<Violation> violations(Instant time) {
        return List.of();
    }

    @Override
    public boolean remedy(String message) {
        return false;
    }

    @Override
    public void stopForRestore() {}

    @Override
    public void reconnect(Instant restored) {}

    @Override
    public void finishRestore() {}

    @Override
    public void close() {}
}
