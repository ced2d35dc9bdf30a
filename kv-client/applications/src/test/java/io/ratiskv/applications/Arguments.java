package io.ratiskv.applications;

/** Arguments of applications under test. */
final class Arguments {
    /** JPA is on the class path, so Boot would require a database. */
    static final String NO_DATABASE =
            "--spring.autoconfigure.exclude=org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration";

    private Arguments() {}
}
