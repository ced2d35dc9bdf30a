package io.ratiskv.cli.bench.load;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.SplittableRandom;

/**
 * The numbered keys and values of a run. A key is the prefix followed by its number in base 36, so keys sort by number.
 * Values are random bytes from a pool, and are as incompressible as already compressed data. Immutable.
 */
public final class Data {
    /** A prefix for keys of 8 bytes, in a store that has no other data. */
    public static final String PREFIX = "b/";

    private static final int BASE = 36;
    private static final int KEYS_MAX = 100_000_000;
    private static final int KEY_SIZE_MAX = 4_096;
    private static final int VALUE_SIZE_MAX = 8 << 20;
    private static final int POOL_MAX = 1_024;
    private static final long POOL_BYTES_MAX = 64L << 20;

    private final byte[] prefix;
    private final int keys;
    private final int keySize;
    private final byte[][] values;

    /**
     * Generates the data.
     *
     * @param prefix prefix of all keys, which no other data should use
     * @param keySize length of a key in bytes, including the prefix
     * @throws IllegalArgumentException with a message that names the invalid option
     */
    public Data(String prefix, int keys, int keySize, int valueSize, long seed) {
        this.prefix = prefix.getBytes(UTF_8);
        this.keys = keys;
        this.keySize = keySize;
        within("--keys", keys, 1, KEYS_MAX);
        within("--key-size", keySize, 1, KEY_SIZE_MAX);
        within("--value-size", valueSize, 0, VALUE_SIZE_MAX);
        if (this.prefix.length == 0) {
            throw new IllegalArgumentException("--prefix must not be empty");
        }
        int digits = keySize - this.prefix.length;
        // Lease workloads write keys after the last one.
        long numbers = (long) keys + Workload.OFFER_MAX;
        if (digits < 1 || (digits < 7 && Math.pow(BASE, digits) < numbers)) {
            throw new IllegalArgumentException(
                    "--key-size " + keySize + " is too small for " + keys + " keys with the prefix '" + prefix + "'");
        }
        int pool = (int) Math.max(1, Math.min(POOL_MAX, POOL_BYTES_MAX / Math.max(1, valueSize)));
        SplittableRandom random = new SplittableRandom(seed);
        this.values = new byte[pool][valueSize];
        for (byte[] value : values) {
            random.nextBytes(value);
        }
    }

    public byte[] prefix() {
        return prefix.clone();
    }

    public int keys() {
        return keys;
    }

    public int keySize() {
        return keySize;
    }

    public int valueSize() {
        return values[0].length;
    }

    /** How many values are in the pool. */
    public int values() {
        return values.length;
    }

    /** Returns a new array for each call. The number may exceed that of the last key. */
    public byte[] key(int number) {
        byte[] key = Arrays.copyOf(prefix, keySize);
        int rest = number;
        for (int i = keySize - 1; i >= prefix.length; i--) {
            key[i] = (byte) Character.forDigit(rest % BASE, BASE);
            rest /= BASE;
        }
        return key;
    }

    /** Returns the key of the shared counter, which has the prefix but sorts before the numbered keys. */
    public byte[] counterKey() {
        return (new String(prefix, UTF_8) + "-counter").getBytes(UTF_8);
    }

    /** Returns the number of a key, or -1 if it is not one of these keys. */
    public int number(byte[] key) {
        if (key.length != keySize || !Arrays.equals(key, 0, prefix.length, prefix, 0, prefix.length)) {
            return -1;
        }
        long number = 0;
        for (int i = prefix.length; i < keySize; i++) {
            int digit = Character.digit(key[i], BASE);
            number = number * BASE + digit;
            if (digit < 0 || number > Integer.MAX_VALUE) {
                return -1;
            }
        }
        return (int) number;
    }

    /** Returns the pool's own array, which must not be modified. */
    public byte[] value(int number) {
        return values[number];
    }

    static void within(String option, long value, long min, long max) {
        if (value < min || value > max) {
            throw new IllegalArgumentException(option + " must be " + min + " to " + max + ", is " + value);
        }
    }
}
