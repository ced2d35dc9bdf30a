package io.ratiskv.jepsen.checker;

import io.ratiskv.jepsen.history.Call;
import io.ratiskv.jepsen.history.Completion;
import io.ratiskv.jepsen.history.ReceivedEvent;
import io.ratiskv.jepsen.history.ReceivedState;
import io.ratiskv.jepsen.history.WatchRequest;
import io.ratiskv.jepsen.history.WatchRequest.Change;
import io.ratiskv.jepsen.history.WatchResult;
import io.ratiskv.jepsen.history.WatchSpec;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Reconstructs every change and its revision from the responses to writes, and from these the state of each key at each
 * revision, including versions and creation revisions. A write of unknown outcome counts once it is resolved, or once a
 * watch or read returns it. If it is never observed, the state of its keys is uncertain.
 */
final class WatchReference {
    /**
     * A key after a change.
     *
     * @param state null: it was deleted
     * @param place among the changes of the write; -1: not known
     * @param write that made it
     */
    record Version(long revision, @Nullable ReceivedState state, int place, Call<WatchRequest, WatchResult> write) {
        boolean put() {
            return state != null;
        }
    }

    private record Placed(
            Call<WatchRequest, WatchResult> call,
            long revision,
            @Nullable List<String> deleted) {}

    private final WatchFindings findings;
    private final Map<Long, Call<WatchRequest, WatchResult>> writes = new LinkedHashMap<>();
    private final Map<String, Long> writeOfValue = new HashMap<>();
    private final Set<Long> never = new HashSet<>();
    private final Map<Long, Placed> placedByNumber = new HashMap<>();
    private final TreeMap<Long, Placed> placed = new TreeMap<>();
    private final TreeMap<Long, Map<String, Version>> changes = new TreeMap<>();
    private final Map<String, TreeMap<Long, Version>> versions = new TreeMap<>();
    private final List<Change> unsure = new ArrayList<>();
    private long compacted;

    private WatchReference(WatchFindings findings) {
        this.findings = findings;
    }

    static WatchReference of(List<Call<WatchRequest, WatchResult>> calls, WatchFindings findings) {
        WatchReference truth = new WatchReference(findings);
        truth.collect(calls);
        truth.reveal(calls);
        truth.replay();
        return truth;
    }

    private static WatchRequest.Write write(Call<WatchRequest, WatchResult> call) {
        return (WatchRequest.Write) call.input();
    }

    private void collect(List<Call<WatchRequest, WatchResult>> calls) {
        for (Call<WatchRequest, WatchResult> call : calls) {
            if (call.input() instanceof WatchRequest.Write write) {
                writes.put(write.number(), call);
                write.changes().stream()
                        .map(Change::value)
                        .filter(java.util.Objects::nonNull)
                        .forEach(value -> writeOfValue.put(value, write.number()));
                if (call.completion() == Completion.FAIL) {
                    never.add(write.number());
                } else if (call.output() instanceof WatchResult.Written written) {
                    place(call, written.revision(), written.deleted());
                }
            }
            if (call.output() instanceof WatchResult.State state) {
                compacted = Math.max(compacted, state.compactRevision());
            }
            if (call.output() instanceof WatchResult.Delivered delivered) {
                compacted = Math.max(compacted, delivered.item().compactRevision());
            }
        }
        for (Call<WatchRequest, WatchResult> call : calls) {
            if (call.input() instanceof WatchRequest.Resolve resolve) {
                Call<WatchRequest, WatchResult> write = writes.get(resolve.number());
                if (write != null && call.output() instanceof WatchResult.Written written) {
                    place(write, written.revision(), written.deleted());
                } else if (call.output() instanceof WatchResult.NotWritten) {
                    never.add(resolve.number());
                }
            }
        }
    }

    private void place(Call<WatchRequest, WatchResult> call, long revision, @Nullable List<String> deleted) {
        WatchRequest.Write write = write(call);
        boolean deletesOnly = write.changes().stream().allMatch(change -> change.value() == null);
        if (deletesOnly && deleted != null && deleted.isEmpty()) {
            // It changed no key and created no revision, so its position does not matter.
            placedByNumber.put(write.number(), new Placed(call, 0, deleted));
            return;
        }
        Placed here = new Placed(call, revision, deleted);
        placedByNumber.put(write.number(), here);
        Placed other = placed.put(revision, here);
        if (other != null && !other.call().equals(call)) {
            findings.add(WatchPredicate.FROM_NOWHERE, "two writes at revision " + revision, other.call(), call);
        }
    }

    /** Puts first: they identify their writer. */
    private void reveal(List<Call<WatchRequest, WatchResult>> calls) {
        for (Call<WatchRequest, WatchResult> call : calls) {
            statesIn(call).forEach(state -> {
                Long number = writeOfValue.get(state.value());
                if (number != null && !placedByNumber.containsKey(number) && !never.contains(number)) {
                    place(there(writes.get(number)), state.modRevision(), null);
                }
            });
        }
        for (Call<WatchRequest, WatchResult> call : calls) {
            if (call.output() instanceof WatchResult.Delivered delivered) {
                delivered.item().events().stream()
                        .filter(event -> !event.put() && !placed.containsKey(event.revision()))
                        .forEach(event -> revealDeletion(event, call));
            }
        }
    }

    private void revealDeletion(ReceivedEvent event, Call<WatchRequest, WatchResult> delivered) {
        writes.values().stream()
                .filter(call -> !placedByNumber.containsKey(write(call).number())
                        && !never.contains(write(call).number())
                        && call.invokedAt() < delivered.endedAt()
                        && write(call).changes().stream().anyMatch(change -> change.deletes(event.key())))
                .findFirst()
                .ifPresent(call -> place(call, event.revision(), null));
    }

    private static List<ReceivedState> statesIn(Call<WatchRequest, WatchResult> call) {
        List<ReceivedState> states = new ArrayList<>();
        if (call.output() instanceof WatchResult.Delivered delivered) {
            states.addAll(delivered.item().entries());
            for (ReceivedEvent event : delivered.item().events()) {
                if (event.put()) {
                    states.add(event.state());
                }
                if (event.previous() != null) {
                    states.add(event.previous());
                }
            }
        } else if (call.output() instanceof WatchResult.State state) {
            states.addAll(state.entries());
        }
        return states;
    }

    private void replay() {
        TreeMap<String, ReceivedState> now = new TreeMap<>();
        for (Placed here : placed.values()) {
            Map<String, Version> made = new LinkedHashMap<>();
            List<Change> asked = write(here.call()).changes();
            for (int i = 0; i < asked.size(); i++) {
                Change change = asked.get(i);
                if (change.value() != null) {
                    ReceivedState before = now.get(change.key());
                    ReceivedState after = new ReceivedState(
                            change.key(),
                            change.value(),
                            before == null ? here.revision() : before.createRevision(),
                            here.revision(),
                            before == null ? 1 : before.version() + 1);
                    now.put(change.key(), after);
                    made.put(change.key(), new Version(here.revision(), after, i, here.call()));
                } else {
                    for (String key : deletedBy(change, here, now)) {
                        now.remove(key);
                        made.put(key, new Version(here.revision(), null, change.to() == null ? i : -1, here.call()));
                    }
                }
            }
            changes.put(here.revision(), made);
            made.forEach((key, version) ->
                    versions.computeIfAbsent(key, k -> new TreeMap<>()).put(here.revision(), version));
        }
        for (Call<WatchRequest, WatchResult> call : writes.values()) {
            long number = write(call).number();
            if (!placedByNumber.containsKey(number) && !never.contains(number)) {
                unsure.addAll(write(call).changes());
            }
        }
    }

    private static List<String> deletedBy(Change change, Placed here, NavigableMap<String, ReceivedState> now) {
        List<String> known = here.deleted();
        return (known == null ? List.copyOf(now.keySet()) : known)
                .stream().filter(change::deletes).toList();
    }

    /** Returns whether a write of this key has an unknown outcome and an unknown position. */
    boolean isUnsure(String key) {
        return unsure.stream()
                .anyMatch(change -> change.value() != null ? change.key().equals(key) : change.deletes(key));
    }

    /** Greatest revision that is known to have been compacted. */
    long compacted() {
        return compacted;
    }

    /** What changed at this revision, by key, in the order of the write. */
    Map<String, Version> changesAt(long revision) {
        return changes.getOrDefault(revision, Map.of());
    }

    /** Revisions above {@code after} and up to {@code upTo}, with what changed. */
    NavigableMap<Long, Map<String, Version>> between(long after, long upTo) {
        return after >= upTo ? Collections.emptyNavigableMap() : changes.subMap(after, false, upTo, true);
    }

    /** The key just before this revision; null: it was not there. */
    @Nullable
    ReceivedState before(String key, long revision) {
        Map.Entry<Long, Version> found =
                versions.getOrDefault(key, new TreeMap<>()).lowerEntry(revision);
        return found == null ? null : found.getValue().state();
    }

    /** Whether the key changed again after this revision. */
    boolean changedAfter(String key, long revision) {
        return versions.getOrDefault(key, new TreeMap<>()).higherKey(revision) != null;
    }

    /** Keys of the range at this revision. */
    Map<String, ReceivedState> stateAt(WatchSpec range, long revision) {
        Map<String, ReceivedState> state = new TreeMap<>();
        versions.forEach((key, all) -> {
            Map.Entry<Long, Version> found = all.floorEntry(revision);
            if (range.covers(key) && found != null && found.getValue().state() != null) {
                state.put(key, found.getValue().state());
            }
        });
        return state;
    }

    /** Returns the write that this value identifies, or null if there is none. */
    @Nullable
    Call<WatchRequest, WatchResult> writerOf(String value) {
        Long number = writeOfValue.get(value);
        return number == null ? null : writes.get(number);
    }

    /** Returns whether the write was reported as not applied. */
    boolean never(Call<WatchRequest, WatchResult> write) {
        return never.contains(write(write).number());
    }

    private static <T> T there(@Nullable T value) {
        return java.util.Objects.requireNonNull(value);
    }
}
