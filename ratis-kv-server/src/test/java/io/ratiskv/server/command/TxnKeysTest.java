package io.ratiskv.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.DeleteRangeRequest;
import io.ratiskv.protocol.Operation;
import io.ratiskv.protocol.PutRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class TxnKeysTest {
    @Test
    void a_put_is_a_duplicate_exactly_if_an_earlier_delete_contains_its_key() {
        List<String> ends = List.of("", "\0", "a", "b", "c", "d", "e", "f", "g", "h");
        List<String> keys = ends.subList(2, ends.size());
        for (int seed = 0; seed < 2_000; seed++) {
            Random random = new Random(seed);
            List<Operation> deletes = random.ints(1 + random.nextInt(5), 0, keys.size())
                    .mapToObj(from -> delete(keys.get(from), ends.get(random.nextInt(ends.size()))))
                    .toList();
            for (String key : keys) {
                List<Operation> operations = new ArrayList<>(deletes);
                operations.add(put(key));
                byte[] bytes = ByteString.copyFromUtf8(key).toByteArray();
                boolean isDeleted = deletes.stream()
                        .map(Operation::getDeleteRange)
                        .anyMatch(delete -> RangeMessages.interval(delete.getKey(), delete.getRangeEnd())
                                .contains(bytes));

                assertThat(TxnKeys.duplicateIn(operations))
                        .as("seed %d, key %s", seed, key)
                        .isEqualTo(isDeleted ? bytes : null);
            }
        }
    }

    /** Comparing each put with each delete would take minutes. */
    @Test
    @Timeout(20)
    void as_many_puts_and_deletes_as_fit_in_a_request_are_checked_quickly() {
        List<Operation> operations = new ArrayList<>();
        for (int i = 0; i < 120_000; i++) {
            operations.add(delete(i + "d", ""));
            operations.add(put(i + "p"));
        }

        assertThat(TxnKeys.duplicateIn(operations)).isNull();
    }

    private static Operation put(String key) {
        return Operation.newBuilder()
                .setPut(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)))
                .build();
    }

    private static Operation delete(String key, String end) {
        return Operation.newBuilder()
                .setDeleteRange(DeleteRangeRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(key))
                        .setRangeEnd(ByteString.copyFromUtf8(end)))
                .build();
    }
}
