/** The commands for leases, locks, leader elections and protected ranges. */
@NullMarked
package io.ratiskv.cli.command.lease;

import org.jspecify.annotations.NullMarked;
