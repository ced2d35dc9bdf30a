/** The commands that run a local cluster, change the membership, and report the health of members. */
@NullMarked
package io.ratiskv.cli.command.cluster;

import org.jspecify.annotations.NullMarked;
