package io.ratiskv.jepsen.history;

/**
 * A request of the bank workload. The response to a read is the balance of each account; that to a transfer is empty.
 */
public sealed interface BankRequest {
    /**
     * Moves money, or fails if there is too little of it.
     *
     * @param from account
     * @param to account
     * @param amount above zero
     */
    record Transfer(String from, String to, long amount) implements BankRequest {}

    /** Asks for all balances in one read. */
    record ReadAll() implements BankRequest {}
}
