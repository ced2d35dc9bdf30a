package io.ratiskv.server.transport;

import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.io.IOException;
import java.util.List;

/**
 * A listening socket that skips connections which were reset in its backlog. Winsock reports each as a failed accept,
 * after which Netty accepts nothing for a second, so that more clients time out and reset their connections.
 */
final class RetryingServerChannel extends NioServerSocketChannel {
    /** A persistent failure, such as a lack of file descriptors, is reported after this many attempts. */
    private static final int ATTEMPTS_MAX = 256;

    @Override
    protected int doReadMessages(List<Object> accepted) throws Exception {
        for (int attempt = 1; ; attempt++) {
            try {
                return super.doReadMessages(accepted);
            } catch (IOException e) {
                if (attempt == ATTEMPTS_MAX) {
                    throw e;
                }
            }
        }
    }
}
