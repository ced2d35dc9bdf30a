package io.ratiskv.jepsen;

import io.ratiskv.jepsen.cluster.NameService;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;

/** Lets tests resolve the members' host names. JUnit loads it as a service, before any test uses the network. */
public final class InstallNameService implements LauncherSessionListener {
    @Override
    public void launcherSessionOpened(LauncherSession session) {
        NameService.installInThisJvm();
    }
}
