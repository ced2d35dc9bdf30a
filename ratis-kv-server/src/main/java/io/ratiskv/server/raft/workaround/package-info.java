/**
 * Workarounds for defects and quirks of Ratis 3.3.1. Each class names the quirk, the test that demonstrates it, and the
 * condition for removing the class. {@code docs/internals/ratis.md} lists them, together with the quirks that are handled
 * elsewhere.
 *
 * <p>Invariant: without this package a member still works, except in the cases that the classes describe.
 *
 * <p>Not here: what any Raft library would need ({@code raft}), files ({@code raft.disk}).
 */
@NullMarked
package io.ratiskv.server.raft.workaround;

import org.jspecify.annotations.NullMarked;
