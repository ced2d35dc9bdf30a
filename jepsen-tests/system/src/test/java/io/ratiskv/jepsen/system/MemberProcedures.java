package io.ratiskv.jepsen.system;

import java.util.List;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The procedures of the manual's page "Operations". Each leaves one, three or five members. */
final class MemberProcedures {
    private static final Pattern SECOND_CLUSTER =
            Pattern.compile("two clusters have one name \\(.*?history \\w+ on (\\w+)[;)]");

    private final SecuredCluster cluster;

    MemberProcedures(SecuredCluster cluster) {
        this.cluster = cluster;
    }

    List<Procedure> all() {
        return List.of(
                new Procedure("grow", this::grow),
                new Procedure("shrink", this::shrink),
                new Procedure("replace-all", random -> several().forEach(this::replace)),
                new Procedure("wipe", random -> wipe(any(several(), random))),
                new Procedure("wipe-founder", this::wipeFounder),
                new Procedure("rolling-restart", random -> rollingRestart()));
    }

    static <T> T any(List<T> choices, Random random) {
        return choices.get(random.nextInt(choices.size()));
    }

    private void grow(Random random) {
        if (cluster.members().size() == 5) {
            shrink(random);
        }
        addTwo();
    }

    private void addTwo() {
        for (int i = 0; i < 2; i++) {
            admit("add", startNew(cluster.nextName()));
        }
    }

    private void shrink(Random random) {
        int size = several().size() - 2;
        while (cluster.members().size() > size) {
            Member member = any(cluster.members(), random);
            cluster.kvctl().run("member", "remove", member.name());
            member.awaitExit();
            cluster.left(member);
        }
    }

    /** Returns the members, after growing a cluster that could not lose one. */
    private List<Member> several() {
        if (cluster.members().size() == 1) {
            addTwo();
        }
        return cluster.members();
    }

    /** Returns a member that has founded the cluster or, if none is left, the oldest. */
    private Member founder() {
        List<Member> members = several();
        return members.stream().filter(Member::isFounder).findFirst().orElse(members.get(0));
    }

    private void replace(Member old) {
        Member member = startNew(old.name());
        cluster.stop(old);
        admit("replace", member);
        cluster.left(old);
    }

    private Member startNew(String name) {
        Member member = cluster.newHost(name);
        cluster.start(member);
        return member;
    }

    private void admit(String command, Member member) {
        String[] arguments = {"member", command, member.name(), "--raft=" + member.raft(), "--client=" + member.client()
        };
        Kvctl.Result result = cluster.kvctl().attempt(arguments);
        if (result.code() != 0 && !result.text().contains("has failed")) {
            throw new Finding("kvctl " + String.join(" ", arguments) + " failed: " + result.text());
        }
        if (result.code() != 0) {
            // The manual's action if the leader has changed.
            cluster.kvctl().run(arguments);
        }
        cluster.joined(member);
        member.awaitReady();
    }

    /** "A disk is lost": the member restarts with the same settings on an empty directory. */
    private void wipe(Member member) {
        member.kill();
        member.setDiskAside();
        cluster.start(member);
        member.awaitReady();
        Await.until("kvctl check to confirm " + member.name() + "'s data, or to report its second cluster", () -> {
            Kvctl.Result check = cluster.kvctl().attempt("check");
            return check.code() == 0
                    || (member.isFounder()
                            && SECOND_CLUSTER.matcher(check.text()).find());
        });
    }

    /** The founder has kept its first settings. Half of the time, the others do not reach it before it decides. */
    private void wipeFounder(Random random) {
        Member founder = founder();
        founder.set("cluster.founder-wait", random.nextBoolean() ? "0s" : "3s");
        wipe(founder);
    }

    /** Follows "Two clusters have one name" if the message reports that, and returns whether it does. */
    boolean remedy(String message) {
        Matcher report = SECOND_CLUSTER.matcher(message);
        if (!report.find()) {
            return false;
        }
        for (Member member : cluster.members()) {
            if (member.name().equals(report.group(1))) {
                cluster.stop(member);
                member.set("cluster.bootstrap", "false");
                wipe(member);
            }
        }
        return true;
    }

    void rollingRestart() {
        for (Member member : cluster.members()) {
            cluster.stop(member);
            cluster.start(member);
            member.awaitReady();
        }
    }
}
