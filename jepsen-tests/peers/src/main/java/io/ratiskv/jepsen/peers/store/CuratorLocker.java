package io.ratiskv.jepsen.peers.store;

import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryOneTime;

/** Uses Curator's {@link InterProcessMutex}. */
final class CuratorLocker implements Locker {
    private final CuratorFramework curator;

    CuratorLocker(String endpoint) {
        curator = CuratorFrameworkFactory.builder()
                .connectString(endpoint)
                .ensembleTracker(false)
                .retryPolicy(new RetryOneTime(100))
                .build();
        curator.start();
    }

    @Override
    public AutoCloseable lock(String name) throws Exception {
        InterProcessMutex mutex = new InterProcessMutex(curator, "/locks/" + name);
        if (!mutex.acquire(WAIT_MAX.toSeconds(), TimeUnit.SECONDS)) {
            throw new IllegalStateException("timed out waiting for " + name);
        }
        return mutex::release;
    }

    @Override
    public void close() {
        curator.close();
    }
}
