package io.ratiskv.jepsen.workload;

import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvException;
import io.ratiskv.client.Outcome;
import io.ratiskv.jepsen.checker.Verdict;
import io.ratiskv.jepsen.history.Call;
import io.ratiskv.jepsen.history.CallRecorder;
import io.ratiskv.jepsen.history.Completion;
import io.ratiskv.jepsen.history.EdnForm;
import io.ratiskv.jepsen.history.EdnWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The base class of workloads. Its threads make calls when the meter allows, and record each with exactly the outcome
 * that the client reported.
 *
 * @param <I> the request type
 * @param <O> the response type
 */
abstract class RecordedWorkload<I, O> implements Workload {
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    final WorkloadSetup setup;
    private final String name;
    private final CallRecorder<I, O> recorder;
    private final List<Session> sessions = new ArrayList<>();
    private final AtomicInteger ownSessions = new AtomicInteger();
    private @Nullable Workers workers;

    RecordedWorkload(String name, WorkloadSetup setup) {
        this.name = name;
        this.setup = setup;
        this.recorder = new CallRecorder<>(setup.beganNanos());
        for (int i = 0; i < setup.threads(); i++) {
            sessions.add(new Session(i));
        }
    }

    /** One call, or a few that belong together. */
    abstract void step(Session session);

    /**
     * Reads everything that the workload wrote, with recorded calls if a checker needs them. No other calls are in
     * flight, and all faults are healed.
     */
    abstract void readFinally(Session session);

    /**
     * Returns the format for external checkers, or null if none reads this kind of history; it is then written as text.
     */
    @Nullable
    EdnForm<I, O> form() {
        return null;
    }

    /** Checks the history. */
    abstract List<Verdict> verdicts(List<Call<I, O>> calls);

    /** One more logical client, for a thread of the workload's own. */
    final Session newSession() {
        return new Session(setup.threads() + ownSessions.getAndIncrement());
    }

    /** Those of this process and, if there are others, theirs: by invocation. */
    List<Call<I, O>> calls() {
        return recorder.calls();
    }

    /** Where calls go that are made by others than the sessions. */
    final CallRecorder<I, O> recorder() {
        return recorder;
    }

    @Override
    public final String name() {
        return name;
    }

    @Override
    public final void start() {
        workers = Workers.start(sessions.size(), name, thread -> {
            if (setup.meter().mayBegin()) {
                step(sessions.get(thread));
            } else if (setup.meter().stopped()) {
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        });
    }

    @Override
    public final WorkloadResult finish() {
        setup.meter().stop();
        if (workers != null) {
            workers.stop();
        }
        List<Verdict> verdicts = new ArrayList<>();
        Session reader = sessions.get(0);
        reader.lastFailure = null;
        try {
            readFinally(reader);
        } catch (KvException e) {
            reader.lastFailure = e;
        }
        KvException unread = reader.lastFailure;
        if (unread != null) {
            // The recorded calls may still show a violation, but the history cannot be reported as valid.
            verdicts.add(Verdict.unknown("final-reads", 0, describe(unread)));
        }
        List<Call<I, O>> calls = calls();
        write(calls);
        verdicts.addAll(verdicts(calls));
        return new WorkloadResult(name, List.copyOf(calls), verdicts);
    }

    /** Writes the history into the workload's directory. */
    void write(List<Call<I, O>> calls) {
        EdnForm<I, O> form = form();
        if (form != null) {
            EdnWriter.write(calls, form, setup.directory().resolve("history.edn"));
            return;
        }
        try {
            Files.write(
                    setup.directory().resolve("history.txt"),
                    calls.stream().map(Call::describe).toList());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * The outcome of a call.
     *
     * @param output the response; null unless the outcome is {@code OK}
     * @param failure the client's exception, or null if there was a response
     */
    record Ended<O>(
            Completion how, @Nullable O output, @Nullable KvException failure) {
        boolean ok() {
            return how == Completion.OK;
        }

        boolean unknown() {
            return how == Completion.INFO;
        }
    }

    /** The state of one thread. It becomes a new logical client after each call of unknown outcome. Not thread-safe. */
    final class Session {
        private final int number;
        private final Random random;
        private int process = recorder.newProcess();
        private @Nullable KvException lastFailure;

        private Session(int number) {
            this.number = number;
            // Random numbers of seeds that follow each other are alike.
            this.random = new Random(new SplittableRandom(setup.seed() * 31 + number).nextLong());
        }

        int number() {
            return number;
        }

        Random random() {
            return random;
        }

        /** The client of the whole cluster that this thread uses. */
        KvClient client() {
            return setup.clients().get(number % setup.clients().size());
        }

        /** A client of one member, another one each time. */
        KvClient anyPinned() {
            return setup.pinned().get(random.nextInt(setup.pinned().size()));
        }

        /**
         * Makes a call and records its outcome.
         *
         * @param body makes the call, and returns null if the store declined it, for example because of a mismatch
         */
        Ended<O> call(String function, I input, Supplier<@Nullable O> body) {
            CallRecorder<I, O>.OpenCall open = recorder.begin(process, function, input);
            Ended<O> ended;
            String note = "";
            try {
                O output = body.get();
                ended = new Ended<>(output == null ? Completion.FAIL : Completion.OK, output, null);
            } catch (KvException e) {
                Workers.pauseAfterFault(e);
                lastFailure = e;
                note = describe(e);
                // Record exactly what the client reports; the checkers detect a wrong report. The one exception is
                // "applied" without a response, which cannot be recorded as OK because there is nothing to check.
                boolean not = e.outcome() == Outcome.NOT_APPLIED;
                ended = new Ended<>(not ? Completion.FAIL : Completion.INFO, null, e);
            }
            switch (ended.how()) {
                case OK -> open.ok(java.util.Objects.requireNonNull(ended.output()));
                case FAIL -> open.failed(note.isEmpty() ? "refused" : note);
                case INFO -> {
                    open.unknown(note);
                    process = recorder.newProcess();
                }
            }
            setup.meter().ended(function, ended.how());
            return ended;
        }
    }

    static String describe(KvException e) {
        return e.getClass().getSimpleName() + ": " + e.getMessage();
    }
}
