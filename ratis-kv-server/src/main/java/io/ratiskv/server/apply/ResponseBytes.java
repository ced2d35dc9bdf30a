package io.ratiskv.server.apply;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import io.ratiskv.protocol.Response;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Serializes a {@link Response} that has one field, without building the message object first. */
final class ResponseBytes {
    private ResponseBytes() {}

    /** @param field the number of the field of {@link Response} that holds the result */
    static byte[] of(int field, MessageLite answer) {
        byte[] bytes = new byte[CodedOutputStream.computeMessageSize(field, answer)];
        CodedOutputStream out = CodedOutputStream.newInstance(bytes);
        try {
            out.writeMessage(field, answer);
        } catch (IOException e) {
            throw new UncheckedIOException("the array was made for what was counted", e);
        }
        out.checkNoSpaceLeft();
        return bytes;
    }
}
