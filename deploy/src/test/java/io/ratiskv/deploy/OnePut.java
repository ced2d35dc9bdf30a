package io.ratiskv.deploy;

import static io.ratiskv.testing.Timeouts.TIMEOUT;

import io.ratiskv.client.KvClient;
import java.util.List;

/** A client program that puts one key and exits. Its arguments are the endpoints, the key and the value. */
final class OnePut {
    private OnePut() {}

    public static void main(String[] args) {
        try (KvClient client = KvClient.builder()
                .endpoints(List.of(args[0].split(",")))
                .deadline(TIMEOUT)
                .build()) {
            client.put(args[1], args[2]);
        }
    }
}
