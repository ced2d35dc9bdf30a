package io.ratiskv.applications;

/** Arguments of applications under test. */
final class Arguments {
    /**
     * JPA is on the class path, so Boot would require a database. Its auto-configuration has different names in Boot 3
     * and 4.
     */
    static final String NO_DATABASE = "--spring.autoconfigure.exclude="
            + "org.springframework.boot.autoconfigure.jdbc.DataSourceAutoConfiguration,"
            + "org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration";

    private Arguments() {}
}
