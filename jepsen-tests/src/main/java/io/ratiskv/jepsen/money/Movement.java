package io.ratiskv.jepsen.money;

/**
 * A change to the balance in one place, recorded there by the transaction that made it. No constraint prevents
 * duplicates, so a repeated effect is visible.
 *
 * @param place see {@link Transfer}
 * @param transfer the transfer's ID
 * @param step the step of the protocol
 * @param amount the increase in the balance
 */
public record Movement(String place, String transfer, String step, long amount) {
    /** Steps that end a transfer at one participant, in TCC. */
    static final String CONFIRM = "confirm";

    static final String CANCEL = "cancel";

    /**
     * Steps that write to the store. A saga records {@code CHECK}, without an amount, just before it waits for its
     * signal.
     */
    static final String FEE = "fee";

    static final String CHECK = "check";

    @Override
    public String toString() {
        return step + " at " + place + " (" + amount + ")";
    }
}
