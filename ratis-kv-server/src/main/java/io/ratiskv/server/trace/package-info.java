/**
 * Defines Java Flight Recorder events, which show a member's activity alongside that of its JVM. While recording is
 * off, an event costs one flag check. Record with {@code jcmd <pid> JFR.start}, and view with {@code jfr print
 * --categories ratis-kv}.
 *
 * <p>Not here: collecting the data, or depending on other packages.
 */
@NullMarked
package io.ratiskv.server.trace;

import org.jspecify.annotations.NullMarked;
