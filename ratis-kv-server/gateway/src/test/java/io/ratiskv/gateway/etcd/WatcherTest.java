package io.ratiskv.gateway.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.CompactedException;
import io.ratiskv.client.Event;
import io.ratiskv.client.FutureRevisionException;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Watch;
import io.ratiskv.client.WatchHandle;
import io.ratiskv.client.WatchItem;
import io.ratiskv.client.WatchListener;
import io.ratiskv.gateway.call.BusyException;
import io.ratiskv.gateway.call.Call;
import io.ratiskv.gateway.call.FakeCalls;
import io.ratiskv.gateway.users.Caller;
import io.ratiskv.gateway.wire.WatchWire.WatchCreateRequest;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What happens to a watch while it is paused, because the {@link WatchBacklog} was full. */
class WatcherTest {
    private static final long LATEST = 10;
    private static final long ALL = 1 << 30;

    private final FakeCalls calls = new FakeCalls();
    private final Call call = calls.of("ann");
    private final List<Long> starts = new ArrayList<>();
    private final List<Throwable> failures = new ArrayList<>();
    private WatchListener member;

    private final KvClient client = FakeCalls.fake(KvClient.class, (self, method, arguments) -> {
        if (method.getName().equals("historyChanges")) {
            return 0L;
        }
        starts.add(((Watch) arguments[0]).fromRevision());
        member = (WatchListener) arguments[1];
        return FakeCalls.returning(WatchHandle.class, Map.of());
    });
    private final WatchClients.Slot slot = new WatchClients(FakeCalls.returning(Vertx.class, Map.of()), 100)
            .acquire(FakeCalls.returning(Caller.class, Map.of("user", "ann", "client", client)));
    private final Watcher.Owner owner = FakeCalls.fake(Watcher.Owner.class, (self, method, arguments) -> {
        if (method.getName().equals("failed")) {
            failures.add((Throwable) arguments[1]);
        }
        return method.getName().equals("revision") ? LATEST : null;
    });

    @Test
    void a_watch_whose_first_revision_is_compacted_meanwhile_is_cancelled_rather_than_losing_its_deletions() {
        watchFrom(LATEST);
        pauseAt(LATEST);
        drainBacklog();
        CompactedException compacted = new CompactedException("compacted", LATEST, null);
        end(compacted);

        assertThat(starts).containsExactly(LATEST, LATEST);
        assertThat(failures).containsExactly(compacted);
    }

    @Test
    void a_watch_from_the_future_survives_a_compaction_before_its_start() {
        watchFrom(LATEST + 20);
        end(new FutureRevisionException("future", LATEST, null));
        pauseAt(LATEST + 1);
        drainBacklog();
        end(new CompactedException("compacted", LATEST + 5, null));

        assertThat(starts).containsExactly(LATEST + 20, 0L, LATEST + 1, LATEST + 20);
        assertThat(failures).isEmpty();
    }

    @Test
    void a_paused_watch_fails_instead_of_resuming_after_its_token_is_invalidated() {
        call.outliveToken();
        watchFrom(LATEST);
        pauseAt(LATEST);
        calls.endToken(call);
        calls.runTasks();
        drainBacklog();

        assertThat(starts).containsExactly(LATEST);
        assertThat(failures).map(Throwable::getMessage).containsExactly("etcdserver: server stopped");
    }

    private void watchFrom(long start) {
        WatchCreateRequest request =
                WatchCreateRequest.newBuilder().setStartRevision(start).build();
        new Watcher(0, request, KeyRange.all(), Duration.ZERO, slot, call, owner).resume();
    }

    private void pauseAt(long revision) {
        slot.backlog().tryAdd("ann", call.connection(), ALL);
        KeyValue deleted = new KeyValue(Bytes.EMPTY, Bytes.EMPTY, 0, revision, 0, 0);
        WatchItem deletion =
                new WatchItem.Changes(revision, List.of(new Event(Event.Type.DELETE, deleted, Optional.empty())));
        member.told(new WatchItem.Progress(revision - 1));
        assertThatThrownBy(() -> member.told(deletion)).isInstanceOfSatisfying(BusyException.class, this::end);
    }

    private void drainBacklog() {
        slot.backlog().remove("ann", call.connection(), ALL);
        calls.runTasks();
    }

    private void end(Throwable reason) {
        member.ended(Optional.of(reason));
        calls.runTasks();
    }
}
