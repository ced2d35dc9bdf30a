package io.ratiskv.junit;

import io.ratiskv.server.KvServerMain;
import java.io.IOException;

/**
 * Runs a member that exits together with the test JVM. Its standard input is a pipe from that JVM on which nothing is
 * ever sent. The pipe closes when the test JVM ends, even if it is killed.
 */
final class MemberMain {
    private MemberMain() {}

    public static void main(String[] args) throws InterruptedException {
        Thread parent = new Thread(MemberMain::endWithParent, "parent");
        parent.setDaemon(true);
        parent.start();
        KvServerMain.main(args);
    }

    private static void endWithParent() {
        try {
            while (System.in.read() >= 0) {
                // Ignore input, and wait for the end of the stream.
            }
        } catch (IOException broken) {
            // Treated like the end of the stream.
        }
        Runtime.getRuntime().halt(0);
    }
}
