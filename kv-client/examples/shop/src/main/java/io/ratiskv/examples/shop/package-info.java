/** The data that the two services of the shop share. */
@NullMarked
package io.ratiskv.examples.shop;

import org.jspecify.annotations.NullMarked;
