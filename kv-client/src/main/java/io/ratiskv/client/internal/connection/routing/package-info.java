/**
 * Tracks the members, their connections and the leader, and chooses the member for each attempt. It reaches a member
 * through a tunnel while the direct connection is blocked. Start with {@link Members} and {@link Remote.State}.
 *
 * <p>Invariant: a member that cannot serve keeps no call and no watch from one that can ({@link HealthChecks}).
 *
 * <p>Not here: when to make another attempt ({@code retry}).
 */
@NullMarked
package io.ratiskv.client.internal.connection.routing;

import org.jspecify.annotations.NullMarked;
