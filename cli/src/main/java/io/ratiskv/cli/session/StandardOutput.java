package io.ratiskv.cli.session;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.SyncFailedException;
import java.nio.channels.FileChannel;

/** An output stream of the process, which can tell a file from a pipe and make its content durable. */
public final class StandardOutput extends PrintStream {
    private final FileDescriptor descriptor;
    private final FileOutputStream file;

    public StandardOutput(FileDescriptor descriptor) {
        this(descriptor, new FileOutputStream(descriptor));
    }

    private StandardOutput(FileDescriptor descriptor, FileOutputStream file) {
        super(new BufferedOutputStream(file, 1 << 13), false, UTF_8);
        this.descriptor = descriptor;
        this.file = file;
    }

    /** Returns whether this is a file or a device such as /dev/null. Pipes, sockets and terminals cannot seek. */
    boolean isFile() {
        try {
            FileChannel channel = file.getChannel();
            channel.position(channel.position());
            return true;
        } catch (IOException notSeekable) {
            return false;
        }
    }

    /** Forces the output to the disk. Returns false if that fails, as it does for anything but a regular file. */
    boolean sync() {
        flush();
        try {
            descriptor.sync();
            return true;
        } catch (SyncFailedException failed) {
            return false;
        }
    }
}
