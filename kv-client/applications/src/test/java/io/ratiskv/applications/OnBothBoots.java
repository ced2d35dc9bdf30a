package io.ratiskv.applications;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * Marks a test of code that depends on the version of Spring Boot: its health API, its auto-configurations, Jackson, or
 * the internals of Spring and Hibernate. The other tests of a class that is tagged {@code shortened} run on Spring Boot 3
 * only in the soak tier.
 */
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@Tag(OnBothBoots.TAG)
@interface OnBothBoots {
    String TAG = "both-boots";
}
