package io.ratiskv.jepsen.checker;

/**
 * A compact bit set of calls, indexed by invocation order. Most calls take effect early, so only the words from the
 * first that is not full to the last that is not empty are stored.
 */
final class CallSet {
    private final long[] words;
    private int firstOpen;
    private int last = -1;

    CallSet(int calls) {
        words = new long[(calls >>> 6) + 1];
    }

    boolean contains(int call) {
        return (words[call >>> 6] & (1L << call)) != 0;
    }

    void add(int call) {
        int word = call >>> 6;
        words[word] |= 1L << call;
        last = Math.max(last, word);
        while (firstOpen < words.length - 1 && words[firstOpen] == -1L) {
            firstOpen++;
        }
    }

    void remove(int call) {
        int word = call >>> 6;
        words[word] &= ~(1L << call);
        firstOpen = Math.min(firstOpen, word);
        while (last >= 0 && words[last] == 0) {
            last--;
        }
    }

    /** Returns an encoding that is equal only for equal sets. */
    long[] words() {
        int length = Math.max(0, last - firstOpen + 1);
        long[] key = new long[length + 1];
        key[0] = firstOpen;
        System.arraycopy(words, firstOpen, key, 1, length);
        return key;
    }
}
