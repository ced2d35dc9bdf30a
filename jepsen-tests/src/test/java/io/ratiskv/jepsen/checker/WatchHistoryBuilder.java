package io.ratiskv.jepsen.checker;

import io.ratiskv.jepsen.history.Call;
import io.ratiskv.jepsen.history.CallRecorder;
import io.ratiskv.jepsen.history.ReceivedEvent;
import io.ratiskv.jepsen.history.ReceivedItem;
import io.ratiskv.jepsen.history.ReceivedState;
import io.ratiskv.jepsen.history.WatchRequest;
import io.ratiskv.jepsen.history.WatchRequest.Change;
import io.ratiskv.jepsen.history.WatchResult;
import io.ratiskv.jepsen.history.WatchSpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;

/**
 * Builds a watch history call by call on top of a correct store. The test supplies what each watcher receives, whether
 * right or wrong.
 */
final class WatchHistoryBuilder {
    static final WatchSpec ALL = WatchSpec.now("k/", "k0");

    private final CallRecorder<WatchRequest, WatchResult> recorder = new CallRecorder<>();
    private final int writer = recorder.newProcess();
    private final TreeMap<String, ReceivedState> now = new TreeMap<>();
    private final TreeMap<Long, List<ReceivedEvent>> events = new TreeMap<>();
    private long number;
    private long revision = 1;

    /** A write that is acknowledged; returns its revision. */
    long write(Change... changes) {
        CallRecorder<WatchRequest, WatchResult>.OpenCall call = ask(changes);
        List<String> deleted = apply(changes);
        call.ok(new WatchResult.Written(revision, deleted));
        return revision;
    }

    /** A write that ends unknown, but happens; returns its revision. */
    long unknown(Change... changes) {
        ask(changes).unknown("timeout");
        apply(changes);
        return revision;
    }

    /** A write that claims not to have happened. */
    void failed(Change... changes) {
        ask(changes).failed("refused");
    }

    CallRecorder<WatchRequest, WatchResult>.OpenCall ask(Change... changes) {
        return recorder.begin(writer, "write", new WatchRequest.Write(++number, Arrays.asList(changes)));
    }

    /** What the last write that ended unknown came to. */
    void resolved(boolean applied) {
        recorder.begin(writer, "resolve", new WatchRequest.Resolve(number))
                .ok(applied ? new WatchResult.Written(revision, null) : new WatchResult.NotWritten());
    }

    List<String> apply(Change... changes) {
        revision++;
        List<ReceivedEvent> made = new ArrayList<>();
        List<String> deleted = new ArrayList<>();
        for (Change change : changes) {
            if (change.value() != null) {
                ReceivedState before = now.get(change.key());
                ReceivedState after = new ReceivedState(
                        change.key(),
                        change.value(),
                        before == null ? revision : before.createRevision(),
                        revision,
                        before == null ? 1 : before.version() + 1);
                now.put(change.key(), after);
                made.add(new ReceivedEvent(true, after, before));
            } else {
                for (String key : List.copyOf(now.keySet())) {
                    if (change.deletes(key)) {
                        made.add(ReceivedEvent.deletion(key, revision, now.remove(key)));
                        deleted.add(key);
                    }
                }
            }
        }
        if (made.isEmpty()) {
            revision--;
        } else {
            events.put(revision, made);
        }
        return deleted;
    }

    static Change put(String key, String value) {
        return Change.put("k/" + key, value);
    }

    static Change delete(String key) {
        return Change.delete("k/" + key);
    }

    long revision() {
        return revision;
    }

    List<ReceivedState> state() {
        return List.copyOf(now.values());
    }

    /** The key as it was put at this revision. */
    ReceivedState written(long at, String key) {
        return events.get(at).stream()
                .filter(e -> e.put() && e.key().equals(key))
                .findFirst()
                .orElseThrow()
                .state();
    }

    /** Reads everything at the end. */
    void readAll(long compacted) {
        recorder.begin(writer, "read", new WatchRequest.ReadAll("k/", "k0"))
                .ok(new WatchResult.State(revision, state(), compacted));
    }

    Watcher watcher(WatchSpec spec) {
        return new Watcher(spec);
    }

    List<Call<WatchRequest, WatchResult>> calls() {
        return recorder.calls();
    }

    /** One watcher. */
    final class Watcher {
        private final int process = recorder.newProcess();
        private WatchSpec spec;

        Watcher(WatchSpec spec) {
            this.spec = spec;
            recorder.begin(process, "open", new WatchRequest.Open(spec, false)).ok(new WatchResult.Done());
        }

        Watcher resume(long from) {
            spec = spec.at(from);
            recorder.begin(process, "close", new WatchRequest.Close()).ok(new WatchResult.Done());
            recorder.begin(process, "open", new WatchRequest.Open(spec, true)).ok(new WatchResult.Done());
            return this;
        }

        /** The events of these revisions, as a correct watch delivers them. */
        Watcher right(long... revisions) {
            for (long at : revisions) {
                List<ReceivedEvent> wanted = events.get(at).stream()
                        .filter(e -> spec.wants(e.key(), e.put()))
                        .map(e -> spec.previous() ? e : new ReceivedEvent(e.put(), e.state(), null))
                        .toList();
                delivers(ReceivedItem.changes(at, wanted));
            }
            return this;
        }

        Watcher delivers(ReceivedItem item) {
            return delivers(item, item.revision());
        }

        Watcher delivers(ReceivedItem item, long position) {
            recorder.begin(process, "take", new WatchRequest.Take()).ok(new WatchResult.Delivered(item, position));
            return this;
        }

        /** The events of a revision as they are, for changing them. */
        List<ReceivedEvent> events(long at) {
            return new ArrayList<>(events.get(at));
        }
    }
}
