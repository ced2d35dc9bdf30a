/**
 * The benchmark tool {@code bin/peers}. This package compares ratis-kv with etcd, ZooKeeper and RabbitMQ; the
 * subpackages hold the other benchmarks. Start with {@link io.ratiskv.jepsen.peers.PeersCommand}, then read
 * {@link io.ratiskv.jepsen.peers.StoreComparison}.
 *
 * <p>Invariant: a ratio is computed only from measurements of the same round. If a store fails a workload, the error is
 * reported and the run continues.
 * <p>Not here: generating load ({@code io.ratiskv.cli.bench}), starting the stores ({@code store}).
 */
@NullMarked
package io.ratiskv.jepsen.peers;

import org.jspecify.annotations.NullMarked;
