/** The commands for certificates, users, roles, quotas and the enforcement of roles. */
@NullMarked
package io.ratiskv.cli.command.access;

import org.jspecify.annotations.NullMarked;
