/**
 * The two Spring Boot services of the shop, written as the guides describe them. {@link OrdersService} uses PostgreSQL,
 * and {@link BillingService} MySQL.
 *
 * <p>They run with the libraries of the previous release too, so they may use only its API, and no class of the
 * tests.
 */
@NullMarked
package io.ratiskv.jepsen.system.services;

import org.jspecify.annotations.NullMarked;
