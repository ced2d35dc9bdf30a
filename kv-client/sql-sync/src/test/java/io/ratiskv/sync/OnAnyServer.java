package io.ratiskv.sync;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs a test of code that all servers share on PostgreSQL. The soak tier adds MySQL and MariaDB. */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@Tag("shortened")
@ParameterizedTest
@MethodSource("io.ratiskv.sync.Engine#ofAnyServer")
@interface OnAnyServer {}
