package io.ratiskv.sync;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs a test on PostgreSQL and MySQL. The soak tier adds MariaDB, and each of the two with the other's driver. */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@Tag("shortened")
@ParameterizedTest
@MethodSource("io.ratiskv.sync.Engine#ofEachDriver")
@interface OnEachDriver {}
