package io.ratiskv.client.recipes;

import io.ratiskv.client.Bytes;

/**
 * A process that provides a service.
 *
 * @param id its name among the instances of the service
 * @param payload the data that it publishes, such as its address
 * @param since the revision at which it registered
 */
public record ServiceInstance(String service, String id, Bytes payload, long since) {
    /** Returns the payload decoded as UTF-8. */
    public String payloadText() {
        return payload.utf8();
    }
}
