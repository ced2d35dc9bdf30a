package io.ratiskv.jepsen.holder;

import io.ratiskv.jepsen.history.Call;
import io.ratiskv.jepsen.history.Completion;
import io.ratiskv.jepsen.history.QueueRequest;
import io.ratiskv.jepsen.history.QueueResponse;
import io.ratiskv.jepsen.history.QueueResponse.Data;
import io.ratiskv.jepsen.history.QueueSettlement;
import io.ratiskv.jepsen.history.Recorded;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Reads the calls of a {@link QueueHolder} from its event file. */
public final class QueueHolderHistory {
    private QueueHolderHistory() {}

    /**
     * By invocation; places count the lines of its file.
     *
     * @param beganNanos from which times count, of {@link System#nanoTime}
     * @param process its number in the history
     */
    public static List<Call<QueueRequest, QueueResponse>> of(HolderProcess holder, long beganNanos, int process) {
        return of(holder.events(), beganNanos, process);
    }

    static List<Call<QueueRequest, QueueResponse>> of(List<EventFile.Line> lines, long beganNanos, int process) {
        Map<Long, Integer> ends = new HashMap<>();
        for (int place = 0; place < lines.size(); place++) {
            if (!lines.get(place).begin()) {
                ends.put(lines.get(place).call(), place);
            }
        }
        List<Call<QueueRequest, QueueResponse>> calls = new ArrayList<>();
        for (int place = 0; place < lines.size(); place++) {
            EventFile.Line begin = lines.get(place);
            if (begin.begin()) {
                Integer end = ends.get(begin.call());
                calls.add(call(begin, place, end == null ? null : lines.get(end), end, beganNanos, process));
            }
        }
        return calls;
    }

    private static Call<QueueRequest, QueueResponse> call(
            EventFile.Line begin,
            int invokedAt,
            EventFile.@Nullable Line end,
            @Nullable Integer endedAt,
            long beganNanos,
            int process) {
        List<String> words = end == null ? List.of("info", "never ended") : end.words();
        Completion completion = switch (words.get(0)) {
            case "ok" -> Completion.OK;
            case "fail" -> Completion.FAIL;
            default -> Completion.INFO;
        };
        boolean isReceived = begin.words().get(0).equals("receive");
        return new Call<>(
                process,
                isReceived ? "receive" : "settle",
                isReceived ? new QueueRequest.Receive(begin.words().get(1)) : done(begin.words()),
                completion != Completion.OK ? null : isReceived ? received(words) : new QueueResponse.Done(),
                completion,
                invokedAt,
                Objects.requireNonNullElse(endedAt, Recorded.NEVER),
                begin.nanos() - beganNanos,
                end == null ? 0 : end.nanos() - beganNanos,
                completion == Completion.OK ? "" : words.get(1));
    }

    private static QueueRequest done(List<String> words) {
        return new QueueRequest.Commit(
                words.get(1),
                List.of(),
                new QueueSettlement(Long.parseLong(words.get(2)), QueueSettlement.Kind.DONE, 0));
    }

    private static QueueResponse received(List<String> words) {
        return new QueueResponse.Received(
                words.get(1),
                Long.parseLong(words.get(2)),
                Long.parseLong(words.get(3)),
                Integer.parseInt(words.get(4)),
                Data.UNREAD);
    }
}
