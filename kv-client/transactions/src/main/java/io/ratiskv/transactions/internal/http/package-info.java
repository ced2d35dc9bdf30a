/** What the HTTP clients and filters of the Spring Boot starter exchange in addition to the public headers. */
@NullMarked
package io.ratiskv.transactions.internal.http;

import org.jspecify.annotations.NullMarked;
