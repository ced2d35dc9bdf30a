/**
 * An in-memory store behind the client API, for tests of code that is built on the client, in this module and in
 * {@code cli}. Start with {@link MemoryStore}.
 *
 * <p>Not here: members that speak the wire protocol, for tests of the client itself ({@code fake}).
 */
@NullMarked
package io.ratiskv.client.memory;

import org.jspecify.annotations.NullMarked;
