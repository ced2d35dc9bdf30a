package io.ratiskv.applications;

import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KvClient;
import io.ratiskv.junit.KvCluster;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Gives its subclasses one member, which runs until the JVM ends. Each class starts without keys and queues. The member
 * is a process, because this class path has Spring Boot's versions of the server's libraries.
 */
abstract class SharedCluster {
    @RegisterExtension
    static final KvCluster cluster = KvCluster.members(1);

    @BeforeAll
    static void emptyCluster() {
        KvClient db = cluster.start().client();
        db.deleteRange(KeyRange.all());
        db.queues()
                .list()
                .forEach(queue -> db.queues().deleteWithMessages(queue.spec().name()));
    }
}
