package io.ratiskv.cli.sync;

import io.ratiskv.cli.jdbc.DriverSource;
import io.ratiskv.cli.session.Passwords;
import io.ratiskv.cli.yaml.Place;
import io.ratiskv.protocol.platform.FileErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A password file, and the line that names it. It is read each time, so a changed password needs no restart. */
record PasswordFile(Path path, Place place) implements DriverSource.Password {
    @Override
    public String read() {
        if (!Files.exists(path)) {
            // The path is not quoted, because it may be the password itself.
            throw place.error(
                    "the password-file does not exist; a relative path starts at the directory of " + place.file());
        }
        try {
            return Passwords.ofFile(place + ": password-file", path);
        } catch (IOException e) {
            throw place.error("the password-file " + path + " cannot be read (" + FileErrors.reason(e)
                    + "); it must be a file that this user may read");
        }
    }
}
