package io.ratiskv.jepsen.proxy;

/**
 * Blocks threads while it is closed. Bytes that were held back arrive when it opens, as if TCP had retransmitted them.
 */
final class Gate {
    private boolean open = true;
    private long heldBack;

    synchronized void set(boolean nowOpen) {
        open = nowOpen;
        notifyAll();
    }

    /** How many had to wait, so far. */
    synchronized long heldBack() {
        return heldBack;
    }

    synchronized void pass() throws InterruptedException {
        heldBack += open ? 0 : 1;
        while (!open) {
            wait();
        }
    }
}
