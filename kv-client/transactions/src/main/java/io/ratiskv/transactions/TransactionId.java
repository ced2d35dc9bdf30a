package io.ratiskv.transactions;

import io.ratiskv.client.InvalidArgumentException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Uniquely identifies a transaction or a branch. An ID is never reused.
 *
 * @param process the lease ID of the process that created it, which no other process has ever had
 * @param number a sequence number; its text has a fixed length, so that keys sort in numeric order
 */
record TransactionId(long process, long number) {
    static final String PATTERN = "[0-9a-f]{1,16}-[0-9a-f]{10}";
    private static final Pattern TEXT = Pattern.compile("([0-9a-f]{1,16})-([0-9a-f]{10})");
    private static final int NUMBER_DIGITS = 10;

    static TransactionId parse(String text) {
        Matcher parts = TEXT.matcher(text);
        if (!parts.matches()) {
            throw new InvalidArgumentException("transaction", "'" + text + "' is not a transaction ID");
        }
        return new TransactionId(Long.parseUnsignedLong(parts.group(1), 16), Long.parseLong(parts.group(2), 16));
    }

    String processText() {
        return Long.toHexString(process);
    }

    String numberText() {
        // Not String.format, which is slow: a commit formats dozens of IDs.
        String digits = Long.toHexString(number);
        return "0".repeat(Math.max(0, NUMBER_DIGITS - digits.length())) + digits;
    }

    @Override
    public String toString() {
        return processText() + "-" + numberText();
    }
}
