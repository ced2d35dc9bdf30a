package io.ratiskv.cli.console;

import static io.ratiskv.testing.Timeouts.TIMEOUT;

import io.ratiskv.client.KvClient;
import io.ratiskv.client.Queues;
import io.ratiskv.server.testing.EmbeddedMember;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Runs one member for all tests of a class, and deletes its queues after each test. Message IDs do not restart. */
public final class QueueMember implements BeforeAllCallback, AfterEachCallback, AfterAllCallback {
    private final Supplier<Path> directory;
    private EmbeddedMember member;
    private KvClient client;

    /** @param directory is called after JUnit has set the static {@code @TempDir} fields */
    public QueueMember(Supplier<Path> directory) {
        this.directory = directory;
    }

    public String endpoint() {
        return member.endpoint();
    }

    public KvClient client() {
        return client;
    }

    @Override
    public void beforeAll(ExtensionContext context) throws IOException, InterruptedException {
        member = EmbeddedMember.startAlone(directory.get());
        client = KvClient.builder().endpoints(endpoint()).deadline(TIMEOUT).build();
    }

    @Override
    public void afterEach(ExtensionContext context) {
        Queues queues = client.queues();
        // The list is sorted by name, so each queue is deleted before its dead-letter queue.
        queues.list().forEach(queue -> queues.deleteWithMessages(queue.name()));
    }

    @Override
    public void afterAll(ExtensionContext context) throws IOException, InterruptedException {
        try (EmbeddedMember started = member) {
            if (client != null) {
                client.close();
            }
        }
    }
}
