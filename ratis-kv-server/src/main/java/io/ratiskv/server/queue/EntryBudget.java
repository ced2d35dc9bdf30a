package io.ratiskv.server.queue;

import io.ratiskv.server.work.EntryWork;

/**
 * Selects the rules for the entry being applied, and counts the messages that it has handed out and taken back.
 *
 * <p>The counts are stored with the other rows: a large entry is written in steps, and a member that restarts between
 * two steps must continue with the same budget as the others.
 */
final class EntryBudget {
    final EntryWork work = new EntryWork();

    // Tests lower these.
    int handedOutMax = QueueBounds.HANDED_OUT_PER_ENTRY_MAX;
    int takenBackMax = QueueBounds.TAKEN_BACK_PER_ENTRY_MAX;

    /** Whether the store has log format 5 or later. In older formats nothing is counted or limited. */
    private boolean bounded;

    /** Whether the store has log format 6 or later. Set before each command, and therefore not stored. */
    boolean isFormat6;

    private int handedOut;
    private int takenBack;
    private boolean unsaved;

    boolean isBounded() {
        return bounded;
    }

    void beginEntry(boolean isBounded) {
        unsaved |= isBounded != bounded || handedOut > 0 || takenBack > 0;
        bounded = isBounded;
        handedOut = 0;
        takenBack = 0;
    }

    /** Continues an entry of format 5 or later with its stored counts. */
    void restore(int storedHandedOut, int storedTakenBack) {
        bounded = true;
        handedOut = storedHandedOut;
        takenBack = storedTakenBack;
    }

    int handOutsLeft() {
        return bounded ? handedOutMax - handedOut : Integer.MAX_VALUE;
    }

    boolean mayTakeBack() {
        return takenBack < takenBackMax;
    }

    void countHandOut() {
        if (bounded) {
            handedOut++;
        }
    }

    void countTakenBack(int messages) {
        if (bounded) {
            takenBack += messages;
        }
    }

    int handedOut() {
        return handedOut;
    }

    int takenBack() {
        return takenBack;
    }

    /** Whether the budget was reset since the last call. Counting always changes a message's row as well. */
    boolean takeUnsaved() {
        boolean was = unsaved;
        unsaved = false;
        return was;
    }
}
