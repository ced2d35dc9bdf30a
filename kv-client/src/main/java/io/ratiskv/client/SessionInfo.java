package io.ratiskv.client;

import java.time.Duration;

/**
 * A client's session, as {@link Admin#sessions} reports it.
 *
 * @param identity the client's identity; a random one begins with {@code anonymous-}
 * @param user the user who owns the session; empty if there is none
 * @param responses the number of responses that the cluster stores for retries
 * @param responseBytes their size, as it counts against the limit of all sessions
 * @param idle the time since the session's last write
 */
public record SessionInfo(long id, String identity, String user, int responses, long responseBytes, Duration idle) {}
