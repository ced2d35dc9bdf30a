package io.ratiskv.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a parameter of a {@link KvListener} that receives a header, converted to the parameter's type: {@code String}, a
 * number, an enum, {@code UUID}, {@code Instant} and the like. A message whose header cannot be converted, or is required
 * and missing, is dead-lettered at once.
 */
@Documented
@Target(ElementType.PARAMETER)
@Retention(RetentionPolicy.RUNTIME)
public @interface KvHeader {
    /** The name of the header, which is case-sensitive. */
    String value();

    /** If false, a missing header is passed as null. A parameter of type {@code Optional} is never required. */
    boolean required() default true;
}
