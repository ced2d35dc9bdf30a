/**
 * Password authentication: both sides of SCRAM-SHA-256-PLUS (RFC 5802, RFC 7677). Start with {@link ScramClient}, then
 * read {@link ScramServer}.
 *
 * <pre>
 * client                                    server
 * user, nonce                          →
 *                                      ←    nonce, salt, iterations
 * proof, the server's certificate      →
 *                                      ←    proof
 * </pre>
 *
 * <p>Invariant: an attacker who reads every message and everything that the server stores still cannot log in, except
 * by guessing passwords.
 *
 * <p>Not here: the list of users, and the transport of the messages.
 */
@NullMarked
package io.ratiskv.protocol.login;

import org.jspecify.annotations.NullMarked;
