package io.ratiskv.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a parameter of a {@link KvListener} method that receives a message header. The header is converted to the
 * parameter's type, such as {@code String}, a number, an enum, {@code UUID} or {@code Instant}. A message is
 * dead-lettered immediately if the header cannot be converted, or if it is required and missing.
 */
@Documented
@Target(ElementType.PARAMETER)
@Retention(RetentionPolicy.RUNTIME)
public @interface KvHeader {
    /** The name of the header, which is case-sensitive. */
    String value();

    /**
     * Whether the header must be present. If false, a missing header is passed as null. A parameter of type
     * {@code Optional} is never required.
     */
    boolean required() default true;
}
