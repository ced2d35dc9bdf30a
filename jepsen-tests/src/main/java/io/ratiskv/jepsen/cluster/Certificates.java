package io.ratiskv.jepsen.cluster;

import io.ratiskv.jepsen.wire.Identity;
import io.ratiskv.testing.tls.TestCertificates;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Issues new certificates for each run, for the members and for this process. */
final class Certificates {
    private final Path directory;
    private final TestCertificates members = TestCertificates.authority("members");
    private final TestCertificates users = TestCertificates.authority("users");
    private final String[] hosts;

    private Certificates(Path directory, String[] hosts) {
        this.directory = directory;
        this.hosts = hosts;
    }

    /** Issues the certificates and makes this process use them. */
    static Certificates make(Path directory, List<Address> addresses) {
        String[] hosts = Stream.concat(
                        Stream.of("127.0.0.1"),
                        addresses.stream().flatMap(one -> Stream.of(one.host(), one.advertisedHost())))
                .distinct()
                .toArray(String[]::new);
        Certificates made = new Certificates(directory, hosts);
        made.member(Identity.memberIn(directory), "jepsen");
        made.write(Identity.userIn(directory), made.users.user("admin"));
        try {
            Identity.use(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return made;
    }

    /** A member's directory. */
    Path of(String member) {
        return member(directory.resolve(member), member);
    }

    private Path member(Path files, String name) {
        return write(files, members.member(name, hosts));
    }

    private Path write(Path files, TestCertificates own) {
        try {
            own.writeOwn(files);
            TestCertificates.writeMembersCa(files, members);
            TestCertificates.writeUsersCa(files, users);
            return files;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
