/**
 * Runs a real cluster for tests, on the machine that runs them. Start with {@link io.ratiskv.junit.KvCluster}.
 *
 * <p>Members are separate processes with their own class path, whose jars are embedded in this library. The application
 * under test can therefore use its own versions of Netty, protobuf, Micrometer and other libraries, and killing a
 * member is a real crash. No process outlives the test JVM, even if that is killed.
 */
@NullMarked
package io.ratiskv.junit;

import org.jspecify.annotations.NullMarked;
