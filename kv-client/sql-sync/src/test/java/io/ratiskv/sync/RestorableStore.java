package io.ratiskv.sync;

import io.ratiskv.client.KvClient;
import io.ratiskv.server.testing.EmbeddedMember;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;

/** A store of one member that a test backs up, and replaces with a restored or an empty one. */
final class RestorableStore implements AutoCloseable {
    private final Path directory;
    private int files;
    private final EmbeddedMember member;
    private KvClient db;

    RestorableStore(Path directory) throws IOException, InterruptedException {
        this.directory = directory;
        member = EmbeddedMember.startAlone(next());
        connect();
    }

    KvClient db() {
        return db;
    }

    /**
     * Returns a client that reaches each new store, like one that has not yet noticed a restore under the same name.
     */
    KvClient unawareClient() {
        return (KvClient) Proxy.newProxyInstance(
                KvClient.class.getClassLoader(), new Class<?>[] {KvClient.class}, (self, method, arguments) -> {
                    try {
                        return method.invoke(db, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getTargetException();
                    }
                });
    }

    Path backUp() throws IOException {
        Path file = next();
        db.admin().backup(file, progress -> {});
        return file;
    }

    /** Also accepts the restore. */
    void restore(Path backup) throws IOException, InterruptedException {
        restorePaused(backup);
        db.admin().acceptRestore();
    }

    void restorePaused(Path backup) throws IOException, InterruptedException {
        db.close();
        member.restore(backup);
        connect();
    }

    void replaceWithEmpty() throws IOException, InterruptedException {
        db.close();
        member.replaceWithEmpty();
        connect();
    }

    private void connect() {
        db = KvClient.builder().endpoints(member.endpoint()).build();
    }

    private Path next() {
        return directory.resolve("store-" + ++files);
    }

    @Override
    public void close() throws IOException, InterruptedException {
        db.close();
        member.close();
    }
}
