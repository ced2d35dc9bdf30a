package io.ratiskv.jepsen.workload;

/** Computes the bounds of ranges of ASCII keys as text. */
final class KeyRanges {
    private KeyRanges() {}

    /** Returns the first key after all keys with this prefix. */
    static String end(String prefix) {
        int last = prefix.length() - 1;
        return prefix.substring(0, last) + (char) (prefix.charAt(last) + 1);
    }
}
