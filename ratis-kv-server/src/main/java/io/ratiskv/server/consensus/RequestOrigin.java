package io.ratiskv.server.consensus;

/** Identifies the origin of a request, for logs and traces. Thread: any. */
public interface RequestOrigin {
    RequestOrigin UNKNOWN = new RequestOrigin() {
        @Override
        public long requestId() {
            return 0;
        }

        @Override
        public String client() {
            return "";
        }

        @Override
        public String traceParent() {
            return "";
        }
    };

    /** The id that the client gave the request on its connection; 0 if unknown. */
    long requestId();

    /** The client's self-reported name and its address; empty if unknown. */
    String client();

    /** W3C {@code traceparent} of the caller; empty = none. */
    String traceParent();
}
