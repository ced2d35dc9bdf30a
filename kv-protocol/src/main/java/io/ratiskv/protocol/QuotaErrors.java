package io.ratiskv.protocol;

/**
 * The values of {@link Error#getField} that mark a refusal by a quota. Such refusals use the codes {@code OUT_OF_SPACE}
 * and {@code OVERLOADED}, which clients that do not know quotas treat as not applied.
 */
public final class QuotaErrors {
    public static final String BYTES = "quota.bytes";
    public static final String MESSAGES = "quota.messages";
    public static final String RATE = "quota.rate";

    private QuotaErrors() {}

    /** Whether an error with this code and field is a refusal by a quota for bytes or messages. */
    public static boolean isStorage(ErrorCode code, String field) {
        return code == ErrorCode.OUT_OF_SPACE && (field.equals(BYTES) || field.equals(MESSAGES));
    }

    /** Whether an error with this code and field is a refusal by a rate quota. */
    public static boolean isRate(ErrorCode code, String field) {
        return code == ErrorCode.OVERLOADED && field.equals(RATE);
    }
}
