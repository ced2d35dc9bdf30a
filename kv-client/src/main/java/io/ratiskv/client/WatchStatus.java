package io.ratiskv.client;

/**
 * The status of one watch on a member.
 *
 * @param remote the {@code host:port} of its client
 * @param revision the revision up to which all changes have been sent
 * @param lag the number of revisions that it is behind the member's state
 * @param synced whether it receives changes as they are applied; otherwise it reads history or waits for its client
 * @param blocked whether it waits for its client to consume items
 * @param windowUsedBytes the bytes that were sent but not yet consumed
 */
public record WatchStatus(
        String remote,
        String clientName,
        String name,
        KeyRange keys,
        long revision,
        long lag,
        boolean synced,
        boolean blocked,
        long events,
        long bytes,
        long windowUsedBytes,
        long windowBytes,
        long resets) {}
