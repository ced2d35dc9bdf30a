package io.ratiskv.server.transport;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import com.google.protobuf.UnsafeByteOperations;
import io.netty.buffer.ByteBuf;
import io.ratiskv.protocol.Protocol;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Response;

/**
 * Encodes and decodes frames. Requests are decoded without copying, and responses that are already encoded are only
 * given a header.
 */
public final class Frames {
    /** The tag of field 1 as a varint, with which every Request and Response that has an id starts. */
    static final byte REQUEST_ID_TAG = 8;

    /** Length, tag and id. */
    static final int BEGINNING_BYTES_MAX = Protocol.LENGTH_BYTES + 1 + 10;

    private static final Parser<Request> KNOWN_PART = DiscardUnknownFieldsParser.wrap(Request.parser());

    private Frames() {}

    /**
     * Decodes a request. Its bytes fields share {@code body}, which must not be modified afterwards. Unknown fields are
     * discarded, because in a command, members that know them would apply it differently. See {@link UnknownFields}.
     */
    static Request request(byte[] body) throws InvalidProtocolBufferException {
        CodedInputStream in = sharing(body);
        Request request = KNOWN_PART.parseFrom(in);
        in.checkLastTagWas(0);
        return request;
    }

    public static Response response(byte[] body) throws InvalidProtocolBufferException {
        return Response.parseFrom(body);
    }

    private static CodedInputStream sharing(byte[] body) {
        CodedInputStream in = UnsafeByteOperations.unsafeWrap(body).newCodedInput();
        in.enableAliasing(true);
        return in;
    }

    /** Size of a response frame, length included. */
    static int responseBytes(long requestId, byte[] answer) {
        return Protocol.LENGTH_BYTES + 1 + CodedOutputStream.computeUInt64SizeNoTag(requestId) + answer.length;
    }

    /** Writes the header of a response frame, which must be followed by an encoded Response without a request id. */
    static void beginResponse(ByteBuf out, long requestId, byte[] answer) {
        out.writeInt(responseBytes(requestId, answer) - Protocol.LENGTH_BYTES);
        out.writeByte(REQUEST_ID_TAG);
        long rest = requestId;
        while ((rest & ~0x7fL) != 0) {
            out.writeByte((int) (rest & 0x7f) | 0x80);
            rest >>>= 7;
        }
        out.writeByte((int) rest);
    }

    /** Writes a request frame. */
    public static void writeRequest(ByteBuf out, Request request) {
        byte[] body = request.toByteArray();
        out.writeInt(body.length).writeBytes(body);
    }
}
