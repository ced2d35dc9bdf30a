package io.ratiskv.gateway.tests.pairs;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.ratiskv.client.KvClient;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Response;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Makes blocking calls, which throw if the response is an error. Concurrent calls of one API share a socket. */
interface Connection {
    /** Returns the last frame of the response. A watch is cancelled at the first frame that is {@code enough}. */
    Response member(Request request, Predicate<Response> enough) throws Exception;

    /** Returns the last response of a gRPC call. A stream is cancelled at the first one that is {@code enough}. */
    ByteString etcd(String method, Message request, Predicate<ByteString> enough) throws Exception;

    /** Returns the body of the response. */
    String http(String method, String path, String body) throws Exception;

    /** Calls the member through a Java client, which adds a session and retries. */
    void java(Consumer<KvClient> call);
}
