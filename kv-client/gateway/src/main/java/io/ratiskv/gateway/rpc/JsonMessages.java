package io.ratiskv.gateway.rpc;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.vertx.core.buffer.Buffer;
import io.vertx.grpc.common.GrpcStatus;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Converts messages to and from JSON as etcd does: 64-bit numbers are strings, bytes are Base64, zero values are left
 * out, and unknown fields are ignored.
 */
final class JsonMessages {
    /** The converter builds a tree recursively. A nested transaction takes three levels. */
    private static final int DEPTH_MAX = 150;

    /** Bounds that tree. The largest valid transaction has about 150,000 tokens. */
    private static final int TOKENS_MAX = 200_000;

    private static final JsonFactory JSON = JsonFactory.builder()
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNestingDepth(DEPTH_MAX)
                    .maxTokenCount(TOKENS_MAX)
                    .build())
            .build();
    private static final JsonFormat.Parser STRICT = JsonFormat.parser();
    private static final JsonFormat.Parser LENIENT = STRICT.ignoringUnknownFields();
    private static final JsonFormat.Printer PRINTER =
            JsonFormat.printer().preservingProtoFieldNames().omittingInsignificantWhitespace();

    private JsonMessages() {}

    /**
     * Splits a request body into its consecutive JSON objects.
     *
     * @throws RpcException if the body is anything else, or exceeds a limit
     */
    static List<Buffer> split(Buffer body) {
        String text = body.toString(UTF_8);
        List<Buffer> objects = new ArrayList<>();
        try (JsonParser parser = JSON.createParser(text)) {
            for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
                if (token != JsonToken.START_OBJECT) {
                    throw invalid("a request must be a JSON object");
                }
                int start = (int) parser.currentTokenLocation().getCharOffset();
                parser.skipChildren();
                int end = (int) parser.currentLocation().getCharOffset();
                objects.add(Buffer.buffer(text.substring(start, end)));
            }
        } catch (IOException e) {
            throw invalid(e instanceof JsonProcessingException json ? json.getOriginalMessage() : e.toString());
        }
        return objects;
    }

    /** @throws RpcException if the object does not fit the message type */
    static Message parse(Buffer object, Message prototype) {
        String text = object.toString(UTF_8);
        try {
            try {
                return parse(STRICT, text, prototype);
            } catch (InvalidProtocolBufferException e) {
                // The lenient parser would also ignore a misspelled enum value, and so change a comparison.
                if (!String.valueOf(e.getMessage()).startsWith("Cannot find field")) {
                    throw e;
                }
                return parse(LENIENT, text, prototype);
            }
        } catch (InvalidProtocolBufferException e) {
            throw invalid(String.valueOf(e.getMessage()));
        }
    }

    private static Message parse(JsonFormat.Parser parser, String text, Message prototype)
            throws InvalidProtocolBufferException {
        Message.Builder builder = prototype.newBuilderForType();
        parser.merge(text, builder);
        return builder.build();
    }

    static String print(Message message) {
        try {
            return PRINTER.print(message);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("cannot print a " + message.getClass(), e);
        }
    }

    private static RpcException invalid(String problem) {
        return new RpcException(GrpcStatus.INVALID_ARGUMENT, "invalid JSON request: " + problem);
    }
}
