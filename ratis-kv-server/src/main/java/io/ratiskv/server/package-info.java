/**
 * The composition root, which assembles and starts a member. Start with {@link KvServer}: it creates every service and
 * is the only place that knows all of them.
 *
 * <p>Invariant: services start in dependency order and stop in reverse order.
 *
 * <p>Not here: the work of any other package.
 * <h2>Error containment</h2> An {@code Error} is caught wherever an exception is. A failed off-heap allocation, a class
 * that cannot be loaded from a failing disk, or a stack overflow must not block later work. A failed operation always
 * releases its flags and slots and completes its futures.
 * <table>
 * <caption>The effect of an error, by location</caption>
 * <tr><th>location</th><th>what fails</th><th>what continues</th></tr>
 * <tr><td>a request, a read round or a proposed entry</td><td>that operation; its clients receive the error</td>
 * <td>the next operation</td></tr>
 * <tr><td>reading, writing or opening a connection</td><td>the connection, which is then reopened</td> <td>the other
 * connections</td></tr>
 * <tr><td>a periodic task or an alarm ({@link PeriodicTask}, {@code AlarmClock})</td><td>this run, which is logged</td>
 * <td>the next run</td></tr>
 * <tr><td>applying, the log or the store</td><td>the process, which logs the cause</td><td>the other members</td></tr>
 * <tr><td>a Ratis thread</td><td>see {@code RaftThreads}</td><td>{@code DivisionWatchdog} restores it</td></tr>
 * <tr><td>a network thread</td><td>the process, which would otherwise accept connections and never respond</td> <td>the
 * other members</td></tr>
 * <tr><td>any other thread ({@link UncaughtFaults})</td><td>its current task, which is logged</td> <td>its pool, with a
 * new thread</td></tr>
 * <tr><td>anywhere, if memory for objects or threads runs out</td> <td>the process
 * ({@code -XX:+ExitOnOutOfMemoryError})</td><td>the other members</td></tr>
 * </table>
 */
@NullMarked
package io.ratiskv.server;

import io.ratiskv.server.runtime.PeriodicTask;
import io.ratiskv.server.runtime.UncaughtFaults;
import org.jspecify.annotations.NullMarked;
