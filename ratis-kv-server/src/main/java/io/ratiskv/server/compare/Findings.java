package io.ratiskv.server.compare;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.ComparisonAge;
import io.ratiskv.protocol.ComparisonFindings;
import io.ratiskv.protocol.KnownDifference.Subject;
import io.ratiskv.protocol.RowPass;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Holds the results of the comparison: the differences, when each member was last compared, and the progress over the
 * rows. The leader changes them, and every member adopts the newest that it sees, so they survive leader changes and
 * rolling restarts. They are not stored; after a restart of all members the comparison begins again.
 *
 * <p>Thread: {@code compare} changes them; any may read.
 */
final class Findings {
    /**
     * For each subject. A difference of rows has two positions, each with a key of up to 16 KiB, so a response stays
     * far below the size limit of a frame. Three members can differ in only seven ways.
     */
    static final int DIFFERENCES_MAX = 16;

    /**
     * A pass over all rows; see {@link RowPass}.
     *
     * @param sinceNanos when it began, or when it ended once it has
     */
    record Pass(ByteString from, long revisionMax, long sinceNanos, Set<String> members) {}

    private final LongSupplier nanoTime;
    private final List<Difference> differences = new ArrayList<>();
    private final Map<String, Long> hashComparedNanos = new TreeMap<>();
    private final Map<String, Long> rowsComparedNanos = new TreeMap<>();
    private @Nullable Pass pass;
    private long term;
    private long round;

    Findings(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Makes what follows supersede the findings of all earlier rounds, and returns the number of this round. */
    synchronized long beginRound(long leaderTerm) {
        term = Math.max(term, leaderTerm);
        return ++round;
    }

    /** Forgets all other members. A new member counts as compared now, so that its age starts at zero. */
    synchronized void retain(Set<String> members) {
        differences.replaceAll(difference -> difference.among(members));
        differences.removeIf(difference -> !difference.exists());
        for (Map<String, Long> times : List.of(hashComparedNanos, rowsComparedNanos)) {
            times.keySet().retainAll(members);
            members.forEach(member -> times.putIfAbsent(member, nanoTime.getAsLong()));
        }
    }

    synchronized List<Difference> differences() {
        return List.copyOf(differences);
    }

    synchronized List<Difference> differences(Subject subject) {
        return differences.stream()
                .filter(difference -> difference.where().getSubject() == subject)
                .toList();
    }

    /**
     * Adds a difference unless one of its subject already divides the members in the same way, or there are too many.
     * A later pass finds it again.
     */
    synchronized void add(Difference found) {
        List<Difference> known = differences(found.where().getSubject());
        if (found.exists() && known.size() < DIFFERENCES_MAX && known.stream().noneMatch(found::hasGroupsOf)) {
            differences.add(found);
        }
    }

    synchronized void replace(Difference known, Difference updated) {
        differences.removeIf(difference -> difference.where().equals(known.where()));
        add(updated);
    }

    synchronized void hashCompared(Collection<String> members) {
        members.forEach(member -> hashComparedNanos.replace(member, nanoTime.getAsLong()));
    }

    synchronized void rowsCompared(Collection<String> members) {
        members.forEach(member -> rowsComparedNanos.replace(member, nanoTime.getAsLong()));
    }

    synchronized Map<String, Duration> hashAges() {
        return ages(hashComparedNanos);
    }

    synchronized Map<String, Duration> rowsAges() {
        return ages(rowsComparedNanos);
    }

    synchronized Optional<Pass> pass() {
        return Optional.ofNullable(pass);
    }

    synchronized void setPass(Pass now) {
        pass = now;
    }

    synchronized ComparisonFindings toMessage() {
        ComparisonFindings.Builder message =
                ComparisonFindings.newBuilder().setTerm(term).setRound(round);
        differences.forEach(difference -> message.addDifferences(difference.toMessage()));
        hashAges().forEach((member, age) -> message.addHashAges(age(member, age)));
        rowsAges().forEach((member, age) -> message.addRowsAges(age(member, age)));
        if (pass != null) {
            message.getPassBuilder()
                    .setFrom(pass.from())
                    .setRevisionMax(pass.revisionMax())
                    .setAgeMs(TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong() - pass.sinceNanos()))
                    .addAllMembers(pass.members());
        }
        return message.build();
    }

    synchronized void adoptIfNewer(ComparisonFindings other) {
        if (other.getTerm() < term || (other.getTerm() == term && other.getRound() <= round)) {
            return;
        }
        term = other.getTerm();
        round = other.getRound();
        differences.clear();
        other.getDifferencesList().forEach(difference -> differences.add(Difference.of(difference)));
        other.getHashAgesList().forEach(age -> hashComparedNanos.put(age.getMember(), nanosAgo(age.getAgeMs())));
        other.getRowsAgesList().forEach(age -> rowsComparedNanos.put(age.getMember(), nanosAgo(age.getAgeMs())));
        RowPass progress = other.getPass();
        pass = other.hasPass()
                ? new Pass(
                        progress.getFrom(),
                        progress.getRevisionMax(),
                        nanosAgo(progress.getAgeMs()),
                        Set.copyOf(progress.getMembersList()))
                : null;
    }

    private long nanosAgo(long millis) {
        return nanoTime.getAsLong() - TimeUnit.MILLISECONDS.toNanos(millis);
    }

    private Map<String, Duration> ages(Map<String, Long> times) {
        Map<String, Duration> ages = new TreeMap<>();
        times.forEach((member, nanos) -> ages.put(member, Duration.ofNanos(nanoTime.getAsLong() - nanos)));
        return ages;
    }

    private static ComparisonAge age(String member, Duration age) {
        return ComparisonAge.newBuilder()
                .setMember(member)
                .setAgeMs(age.toMillis())
                .build();
    }
}
