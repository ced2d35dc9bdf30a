package io.ratiskv.spring.internal.config;

import java.util.stream.Collectors;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.UnboundConfigurationPropertiesException;
import org.springframework.boot.context.properties.bind.validation.BindValidationException;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.validation.FieldError;

/**
 * Describes why a change was rejected. It omits the messages of Spring's exceptions, which quote values that may be
 * secrets.
 */
final class FailureDescriptions {
    /** The messages of Spring Cloud that name a property, a predicate or a filter, but no value. */
    private static final String NAMES_ONLY = "Cannot decrypt: key=.*|Unable to find \\w+Factory with name \\w+";

    private FailureDescriptions() {}

    static String describe(Throwable failure) {
        String description = origin(failure);
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof BindValidationException invalid) {
                String prefix = invalid.getValidationErrors().getName().toString();
                return invalid.getValidationErrors().getAllErrors().stream()
                        .map(error -> prefix
                                + (error instanceof FieldError field ? "." + field.getField() : "") + " "
                                + (error.getDefaultMessage() == null ? error.getCode() : error.getDefaultMessage()))
                        .sorted()
                        .collect(Collectors.joining(", "));
            } else if (cause instanceof UnboundConfigurationPropertiesException unbound) {
                return unbound.getUnboundProperties().stream()
                        .map(property -> property.getName() + " cannot be bound (unknown name, or a gap in a list)")
                        .collect(Collectors.joining(", "));
            } else if (String.valueOf(cause.getMessage()).matches(NAMES_ONLY)) {
                return String.valueOf(cause.getMessage());
            } else if (cause instanceof BindException binding) {
                description = binding.getName() + " is not a valid "
                        + binding.getTarget().getType().toClass().getSimpleName() + " (" + origin(failure) + ")";
            }
        }
        return description;
    }

    /** Returns the same stack traces without messages, for the debug log. */
    static Throwable withoutValues(Throwable failure) {
        Throwable cause = failure.getCause();
        Throwable copy = new Throwable(failure.getClass().getName(), cause == null ? null : withoutValues(cause));
        copy.setStackTrace(failure.getStackTrace());
        return copy;
    }

    /** The class of the root cause, and where it was thrown. */
    static String origin(Throwable failure) {
        Throwable root = NestedExceptionUtils.getMostSpecificCause(failure);
        StackTraceElement[] stack = root.getStackTrace();
        return root.getClass().getSimpleName() + (stack.length == 0 ? "" : " at " + stack[0]);
    }
}
