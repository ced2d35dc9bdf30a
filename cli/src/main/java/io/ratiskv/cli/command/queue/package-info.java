/** The commands for queues, topics, links between clusters and the RabbitMQ bridge. */
@NullMarked
package io.ratiskv.cli.command.queue;

import org.jspecify.annotations.NullMarked;
