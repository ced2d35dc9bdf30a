package io.ratiskv.jepsen.command;

import io.ratiskv.jepsen.fault.CpuLimit;
import io.ratiskv.jepsen.liveness.LivenessPlan;
import io.ratiskv.jepsen.liveness.LivenessRun;
import io.ratiskv.jepsen.liveness.MemberFault;
import io.ratiskv.jepsen.liveness.SharedFault;
import io.ratiskv.testing.Checkout;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.LongStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Implements {@code bin/jepsen liveness}. */
@Command(
        name = "liveness",
        description = {
            "Checks that a healthy majority serves every client while the other members have permanent faults.",
            "Needs root, and the jars that bin/build cli collects."
        })
final class LivenessCommand implements Callable<Integer> {
    @Spec
    CommandSpec spec;

    @Mixin
    HelpOption help = new HelpOption();

    @Option(names = "--seed", paramLabel = "N", description = "The seed of the first run. Default: 1.")
    long seed = 1;

    @Option(names = "--runs", paramLabel = "N", description = "The number of consecutive seeds. Default: 1.")
    int runs = 1;

    @Option(
            names = "--fault",
            paramLabel = "FAULT",
            split = ",",
            description =
                    "Instead of random plans, gives the leader of three members one fault in each run: ${COMPLETION-CANDIDATES}.")
    List<MemberFault> faults = new ArrayList<>();

    @Option(names = "--follower", description = "With --fault, gives the fault to a follower.")
    boolean follower;

    @Option(
            names = "--shared",
            paramLabel = "FAULT",
            split = ",",
            description =
                    "Instead of random plans, slows all three members down in each run: ${COMPLETION-CANDIDATES}.")
    List<SharedFault> shared = new ArrayList<>();

    @Option(names = "--zone", description = "With --fault or --shared, strikes the leader and one follower of five.")
    boolean zone;

    @Option(
            names = "--member-jars",
            paramLabel = "DIR",
            description = "The lib directory of a release, or cli/target of a checkout. Default: this build.")
    Optional<Path> memberJars = Optional.empty();

    @Option(
            names = "--client-jars",
            paramLabel = "DIR",
            description = "The same for the Java client, the gateway and kvctl.")
    Path clientJars = Checkout.jars();

    @Option(names = "--dry-run", description = "Prints the plans without running them.")
    boolean dryRun;

    @Override
    public Integer call() throws InterruptedException {
        if (runs < 1) {
            throw new ParameterException(spec.commandLine(), "--runs must be at least 1");
        }
        List<LivenessPlan> plans = new ArrayList<>();
        faults.forEach(fault -> plans.add(zone ? LivenessPlan.ofZone(fault) : LivenessPlan.of(fault, !follower)));
        shared.forEach(fault -> plans.add(LivenessPlan.of(fault, zone)));
        if (plans.isEmpty()) {
            LongStream.range(0, runs).forEach(run -> plans.add(LivenessPlan.of(seed + run)));
        }
        if (dryRun) {
            plans.forEach(System.out::println);
            return 0;
        }
        LivenessRun.unavailable()
                .or(() -> shared.contains(SharedFault.LITTLE_CPU) ? CpuLimit.unavailable() : Optional.empty())
                .ifPresent(reason -> {
                    throw new ParameterException(spec.commandLine(), "cannot inject faults: " + reason);
                });
        boolean passed = true;
        for (LivenessPlan plan : plans) {
            passed &= LivenessRun.run(plan, memberJars, clientJars, System.out).isEmpty();
        }
        return passed ? 0 : 1;
    }
}
