package io.ratiskv.server.transport;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.Request;
import io.ratiskv.server.consensus.Refusal;
import java.util.Collection;

/**
 * Detects writes from newer clients with fields that this build does not know. They are rejected, because they would
 * have a different effect without those fields. Unknown fields outside the write itself, and in other requests, are
 * ignored.
 */
final class UnknownFields {
    private UnknownFields() {}

    /**
     * Returns whether a write has fields that this build does not know.
     *
     * @param known the request as decoded without unknown fields
     */
    static boolean inCommand(Request known, byte[] body) {
        if (known.getSerializedSize() == body.length || !Commands.isWrite(known)) {
            return false; // The common case needs no second parse.
        }
        try {
            Request whole = Request.parseFrom(body);
            FieldDescriptor chosen = whole.getOneofFieldDescriptor(
                    Request.getDescriptor().getOneofs().get(0));
            return inside((Message) whole.getField(chosen))
                    || inside(whole.getWriteId())
                    || whole.getFencesList().stream().anyMatch(UnknownFields::inside);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("a frame that was read before cannot be read", e);
        }
    }

    static Refusal refusal(Request known) {
        return Refusal.of(
                ErrorCode.INVALID_ARGUMENT,
                "the "
                        + known.getBodyCase()
                                .name()
                                .toLowerCase(java.util.Locale.ROOT)
                                .replace('_', ' ')
                        + " has fields that this member does not know: the client is newer than the member");
    }

    private static boolean inside(Message message) {
        return !message.getUnknownFields().asMap().isEmpty()
                || message.getAllFields().values().stream().anyMatch(UnknownFields::insideValue);
    }

    private static boolean insideValue(Object value) {
        if (value instanceof Collection<?> values) {
            return values.stream().anyMatch(UnknownFields::insideValue);
        }
        return value instanceof Message message && inside(message);
    }
}
