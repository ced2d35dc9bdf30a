/** The service that takes orders. */
@NullMarked
package io.ratiskv.examples.shop.orders;

import org.jspecify.annotations.NullMarked;
