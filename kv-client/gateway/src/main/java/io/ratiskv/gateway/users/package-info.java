/**
 * Maps the credentials of a request to a client that acts as that user. Start with {@link io.ratiskv.gateway.users.Users}.
 */
@NullMarked
package io.ratiskv.gateway.users;

import org.jspecify.annotations.NullMarked;
