package io.ratiskv.jepsen.history;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Merges the histories of several processes on one machine by their timestamps, which come from the same clock. */
public final class MergedHistory {
    private MergedHistory() {}

    /** One event of one call. */
    private record Event(int history, int place, long nanos) {}

    /** All calls by invocation. Times of all histories count from the same moment. */
    public static <I, O> List<Call<I, O>> of(List<List<Call<I, O>>> histories) {
        List<Event> events = new ArrayList<>();
        for (int number = 0; number < histories.size(); number++) {
            for (Call<I, O> call : histories.get(number)) {
                events.add(new Event(number, call.invokedAt(), call.invokedNanos()));
                if (call.endedAt() != Recorded.NEVER) {
                    events.add(new Event(number, call.endedAt(), call.endedNanos()));
                }
            }
        }
        // Within a history its own order holds, whatever the clock's grain.
        events.sort(Comparator.comparingLong(Event::nanos)
                .thenComparingInt(Event::history)
                .thenComparingInt(Event::place));
        List<Map<Integer, Integer>> places = new ArrayList<>();
        histories.forEach(history -> places.add(new HashMap<>(Map.of(Recorded.NEVER, Recorded.NEVER))));
        for (int place = 0; place < events.size(); place++) {
            places.get(events.get(place).history()).put(events.get(place).place(), place);
        }
        List<Call<I, O>> calls = new ArrayList<>();
        for (int number = 0; number < histories.size(); number++) {
            Map<Integer, Integer> placed = places.get(number);
            histories.get(number).forEach(call -> calls.add(at(call, placed)));
        }
        calls.sort(Comparator.comparingInt(Call::invokedAt));
        return calls;
    }

    private static <I, O> Call<I, O> at(Call<I, O> call, Map<Integer, Integer> places) {
        return new Call<>(
                call.process(),
                call.function(),
                call.input(),
                call.output(),
                call.completion(),
                places.getOrDefault(call.invokedAt(), Recorded.NEVER),
                places.getOrDefault(call.endedAt(), Recorded.NEVER),
                call.invokedNanos(),
                call.endedNanos(),
                call.note());
    }
}
