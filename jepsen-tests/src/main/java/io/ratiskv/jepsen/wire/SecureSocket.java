package io.ratiskv.jepsen.wire;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import javax.net.ssl.SSLSocket;

/** A TLS socket that closes immediately. A regular TLS shutdown would wait for a paused member. */
final class SecureSocket extends Socket {
    private final Socket plain;
    private final SSLSocket secured;

    SecureSocket(Socket plain, SSLSocket secured) {
        this.plain = plain;
        this.secured = secured;
    }

    @Override
    public InputStream getInputStream() throws IOException {
        return secured.getInputStream();
    }

    @Override
    public OutputStream getOutputStream() throws IOException {
        return secured.getOutputStream();
    }

    @Override
    public InetAddress getInetAddress() {
        return plain.getInetAddress();
    }

    @Override
    public int getPort() {
        return plain.getPort();
    }

    @Override
    public void setTcpNoDelay(boolean on) throws SocketException {
        plain.setTcpNoDelay(on);
    }

    @Override
    public synchronized void setSoTimeout(int millis) throws SocketException {
        plain.setSoTimeout(millis);
    }

    @Override
    public synchronized void close() throws IOException {
        plain.close();
    }
}
