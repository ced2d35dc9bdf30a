package io.ratiskv.jepsen.history;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class EdnWriterTest {
    @Test
    void events_are_written_in_real_time_order_with_consecutive_indices() throws IOException {
        HistoryRecorder recorder = new HistoryRecorder();
        HistoryRecorder.Invocation write = recorder.write(0, "k", "a\"b");
        HistoryRecorder.Invocation read = recorder.read(1, "k");
        write.written(7);
        read.found(null, 6, 0, 0);
        recorder.cas(0, "k", 7, "a\"b", "c").unknown("timeout");
        recorder.read(2, "k").failed("no leader");
        assertThat(lines(out -> EdnWriter.write(recorder.history(), out)))
                .containsExactly(
                        "{:index 0, :process 0, :type :invoke, :f :write, :value [\"k\" [nil \"a\\\"b\"]], :time 0}",
                        "{:index 1, :process 1, :type :invoke, :f :read, :value [\"k\" [nil nil]], :time 0}",
                        "{:index 2, :process 0, :type :ok, :f :write, :value [\"k\" [nil \"a\\\"b\"]], :time 0,"
                                + " :revision 7}",
                        "{:index 3, :process 1, :type :ok, :f :read, :value [\"k\" [0 nil]], :time 0,"
                                + " :revision 6, :mod-revision 0}",
                        "{:index 4, :process 0, :type :invoke, :f :cas, :value [\"k\" [nil [\"a\\\"b\" \"c\"]]], :time"
                                + " 0, :expected-revision 7}",
                        "{:index 5, :process 0, :type :info, :f :cas, :value [\"k\" [nil [\"a\\\"b\" \"c\"]]], :time 0,"
                                + " :expected-revision 7, :error [\"timeout\"]}",
                        "{:index 6, :process 2, :type :invoke, :f :read, :value [\"k\" [nil nil]], :time 0}",
                        "{:index 7, :process 2, :type :fail, :f :read, :value [\"k\" [nil nil]], :time 0,"
                                + " :error [\"no leader\"]}");
    }

    @Test
    void register_transactions_are_written_with_revisions_or_as_list_appends() throws IOException {
        CallRecorder<List<Mop>, List<Mop>> recorder = new CallRecorder<>();
        List<Mop> write = List.of(new Mop.Write("x", 2));
        recorder.begin(0, "txn", write).ok(write);
        recorder.begin(0, "txn", List.of(new Mop.Read("x", null), new Mop.Read("y", null)))
                .ok(List.of(new Mop.Read("x", 2L), new Mop.Read("y", null)));
        assertThat(lines(
                        out -> EdnWriter.write(recorder.calls(), EdnForms.rwRegister((key, value) -> 10 + value), out)))
                .contains(
                        "{:index 1, :process 0, :type :ok, :f :txn, :value [[:w \"x\" 2]], :time 0, :revisions {\"x\""
                                + " 12}}",
                        "{:index 3, :process 0, :type :ok, :f :txn, :value [[:r \"x\" 2] [:r \"y\" nil]], :time 0,"
                                + " :revisions {\"x\" 12}}");
        assertThat(lines(out -> EdnWriter.write(
                        RegistersAsLists.of(recorder.calls(), Map.of("x", List.of(5L, 2L, 7L))),
                        EdnForms.listAppend(),
                        out)))
                .contains(
                        "{:index 1, :process 0, :type :ok, :f :txn, :value [[:append \"x\" 2]], :time 0}",
                        "{:index 2, :process 0, :type :invoke, :f :txn, :value [[:r \"x\" nil] [:r \"y\" nil]], :time"
                                + " 0}",
                        "{:index 3, :process 0, :type :ok, :f :txn, :value [[:r \"x\" [5 2]] [:r \"y\" []]], :time 0}");
    }

    private interface Written {
        void to(StringWriter out) throws IOException;
    }

    private static List<String> lines(Written written) throws IOException {
        StringWriter out = new StringWriter();
        written.to(out);
        return out.toString().replaceAll(":time \\d+", ":time 0").lines().toList();
    }
}
