/**
 * Serves health probes and metrics over HTTP and HTTPS, and hands browsers over to the {@link WebConsole}. Start with
 * {@link AdminPages}, then {@link HttpEndpoint}.
 *
 * <p>Invariant: {@code /livez} fails only for faults that a restart of this process repairs. It never depends on other
 * members, a leader or a majority, because a partition would then cause a mass restart.
 *
 * <p>Not here: the health checks themselves ({@code monitoring}), and the console's pages.
 */
@NullMarked
package io.ratiskv.server.http;

import org.jspecify.annotations.NullMarked;
