package io.ratiskv.transactions.jdbc;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32;

/**
 * A branch's name as an XA transaction identifier, which has room for 128 bytes. A name that fits is stored as text, so
 * that {@code XA RECOVER} shows it. A longer one is packed into one number, from which any process can restore it.
 *
 * @param format identifies the schema, because {@code XA RECOVER} lists the branches of the whole server
 */
record Xid(String branch, int format) {
    /** Of the global transaction ID and of the branch qualifier. */
    private static final int PART_BYTES_MAX = 64;

    private static final byte PACKED = 'K';

    /** The characters of the names of group, cluster and database, and what separates them. */
    private static final String ALPHABET = "/abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_.-";

    private static final BigInteger RADIX = BigInteger.valueOf(ALPHABET.length());
    private static final String NAME = "[A-Za-z0-9_.-]{1,40}";
    private static final String ID = "([0-9a-f]{1,16})-([0-9a-f]{10})";
    private static final Pattern BRANCH =
            Pattern.compile("kv:(" + NAME + "/" + NAME + "):" + ID + ":(" + NAME + "):" + ID + ":([0-9]{1,15})");

    /** The hexadecimal digits of the transaction's ID, the branch's number and the deadline. */
    private static final int NUMBERS_DIGITS = 65;

    static int formatOf(String schema) {
        CRC32 checksum = new CRC32();
        // Some servers ignore the case of schema names.
        checksum.update(schema.toLowerCase(Locale.ROOT).getBytes(StandardCharsets.UTF_8));
        return (int) (checksum.getValue() >>> 1);
    }

    /** Returns empty if the data was not written by this library. */
    static Optional<Xid> parse(byte[] data, int format) {
        String text =
                data.length > 0 && data[0] == PACKED ? unpack(data) : new String(data, StandardCharsets.ISO_8859_1);
        return BRANCH.matcher(text).matches() ? Optional.of(new Xid(text, format)) : Optional.empty();
    }

    byte[] data() {
        return branch.length() <= 2 * PART_BYTES_MAX ? branch.getBytes(StandardCharsets.ISO_8859_1) : pack();
    }

    /** The form that XA statements accept, whatever the session's character set and SQL mode. */
    String sql() {
        byte[] data = data();
        int split = Math.min(data.length, PART_BYTES_MAX);
        HexFormat hex = HexFormat.of();
        return "X'" + hex.formatHex(data, 0, split) + "',X'" + hex.formatHex(data, split, data.length) + "'," + format;
    }

    /** The deadline of the branch's transaction. */
    long deadlineMillis() {
        return Long.parseLong(branch.substring(branch.lastIndexOf(':') + 1));
    }

    /** The longest name has 122 digits of base 66 and 65 hexadecimal digits, which take 125 bytes. */
    private byte[] pack() {
        Matcher parts = BRANCH.matcher(branch);
        if (!parts.matches()) {
            throw new IllegalArgumentException("'" + branch + "' is not the name of a branch");
        }
        // The first character is never the digit zero, so the length needs no field.
        String names = parts.group(1) + "/" + parts.group(4);
        BigInteger number = BigInteger.ZERO;
        for (int i = 0; i < names.length(); i++) {
            number = number.multiply(RADIX).add(BigInteger.valueOf(ALPHABET.indexOf(names.charAt(i))));
        }
        String numbers = String.format(
                "%016x%s%016x%s%013x",
                Long.parseUnsignedLong(parts.group(2), 16),
                parts.group(3),
                Long.parseUnsignedLong(parts.group(5), 16),
                parts.group(6),
                deadlineMillis());
        byte[] packed = new BigInteger(number.toString(16) + numbers, 16).toByteArray();
        return ByteBuffer.allocate(1 + packed.length).put(PACKED).put(packed).array();
    }

    /** Foreign data yields a text that is not a branch name. */
    private static String unpack(byte[] data) {
        String digits = new BigInteger(1, data, 1, data.length - 1).toString(16);
        int split = digits.length() - NUMBERS_DIGITS;
        if (split <= 0) {
            return "";
        }
        StringBuilder names = new StringBuilder();
        for (BigInteger rest = new BigInteger(digits.substring(0, split), 16);
                rest.signum() > 0;
                rest = rest.divide(RADIX)) {
            names.insert(0, ALPHABET.charAt(rest.mod(RADIX).intValue()));
        }
        int database = names.lastIndexOf("/");
        if (database < 0) {
            return "";
        }
        String numbers = digits.substring(split);
        return String.join(
                ":",
                "kv",
                names.substring(0, database),
                id(numbers.substring(0, 26)),
                names.substring(database + 1),
                id(numbers.substring(26, 52)),
                Long.toString(Long.parseLong(numbers.substring(52), 16)));
    }

    private static String id(String digits) {
        return Long.toHexString(Long.parseUnsignedLong(digits.substring(0, 16), 16)) + "-" + digits.substring(16);
    }
}
