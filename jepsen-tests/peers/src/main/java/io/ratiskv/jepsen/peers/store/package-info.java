/**
 * Starts the stores that are compared (ratis-kv, etcd, ZooKeeper and RabbitMQ) and connects the load generator to them.
 * Start with {@link io.ratiskv.jepsen.peers.store.Store}.
 *
 * <p>Invariant: closing a cluster kills every process that it started. Each store runs with its own defaults, and
 * {@link io.ratiskv.jepsen.peers.store.Store#settings} lists every deviation.
 *
 * <p>Not here: choosing workloads and evaluating results.
 */
@NullMarked
package io.ratiskv.jepsen.peers.store;

import org.jspecify.annotations.NullMarked;
