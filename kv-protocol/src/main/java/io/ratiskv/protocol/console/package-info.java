/**
 * The service interface through which a member serves the web console, which is a client. Neither depends on the
 * other's classes.
 *
 * <p>Not here: anything but {@link io.ratiskv.protocol.console.MemberConsole}.
 */
@NullMarked
package io.ratiskv.protocol.console;

import org.jspecify.annotations.NullMarked;
