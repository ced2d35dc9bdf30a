package io.ratiskv.server.runtime;

/** Provides the version of this build from the jar's manifest, or "development" when it runs from class files. */
public final class Version {
    private Version() {}

    public static String current() {
        String version = Version.class.getPackage().getImplementationVersion();
        return version == null ? "development" : version;
    }
}
