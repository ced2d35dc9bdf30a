package io.ratiskv.server.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.InvalidProtocolBufferException;
import io.ratiskv.protocol.PutRequest;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.command.CommandBatch;
import java.io.IOException;
import java.util.Random;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

class EntryDataTest {
    private static final CommandBatch BATCH = batch();

    @Test
    void commands_are_read_from_bytes_in_one_piece() throws IOException {
        assertThat(EntryData.decode(ByteString.copyFrom(BATCH.toByteArray()))).isEqualTo(BATCH);
    }

    @Test
    void commands_are_read_from_the_middle_of_other_bytes() throws IOException {
        ByteString all = ByteString.copyFrom(new byte[7]).concat(ByteString.copyFrom(BATCH.toByteArray()));
        ByteString copy = ByteString.copyFrom(all.toByteArray());

        assertThat(EntryData.decode(copy.substring(7))).isEqualTo(BATCH);
    }

    @Test
    void commands_are_read_from_bytes_in_several_pieces() throws IOException {
        byte[] bytes = BATCH.toByteArray();
        int third = bytes.length / 3;
        // Each with an array of its own.
        ByteString pieces = ByteString.copyFrom(bytes, 0, third)
                .concat(ByteString.copyFrom(bytes, third, third))
                .concat(ByteString.copyFrom(bytes, 2 * third, bytes.length - 2 * third));

        assertThat(EntryData.decode(pieces)).isEqualTo(BATCH);
    }

    @Test
    void an_entry_without_data_has_no_commands() throws IOException {
        assertThat(EntryData.decode(ByteString.EMPTY)).isEqualTo(CommandBatch.getDefaultInstance());
    }

    @Test
    void truncated_entry_data_fails_to_decode() {
        byte[] bytes = BATCH.toByteArray();

        assertThatThrownBy(() -> EntryData.decode(ByteString.copyFrom(bytes, 0, bytes.length - 1)))
                .isInstanceOf(InvalidProtocolBufferException.class);
    }

    private static CommandBatch batch() {
        byte[] value = new byte[3_000];
        new Random(1).nextBytes(value);
        CommandBatch.Builder batch = CommandBatch.newBuilder().setLogTimeMs(42);
        for (int i = 0; i < 5; i++) {
            batch.addCommands(Command.newBuilder()
                    .setPut(PutRequest.newBuilder()
                            .setKey(com.google.protobuf.ByteString.copyFromUtf8("key" + i))
                            .setValue(com.google.protobuf.ByteString.copyFrom(value))));
        }
        return batch.build();
    }
}
