/** The service that ships orders. */
@NullMarked
package io.ratiskv.examples.shop.shipping;

import org.jspecify.annotations.NullMarked;
