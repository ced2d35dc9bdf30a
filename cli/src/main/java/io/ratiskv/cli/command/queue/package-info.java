/** The commands for queues, topics and the RabbitMQ bridge. */
@NullMarked
package io.ratiskv.cli.command.queue;

import org.jspecify.annotations.NullMarked;
