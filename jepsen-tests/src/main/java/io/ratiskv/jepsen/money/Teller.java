package io.ratiskv.jepsen.money;

import io.ratiskv.client.Codec;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvException;
import io.ratiskv.client.Outcome;
import io.ratiskv.jepsen.holder.EventFile;
import io.ratiskv.jepsen.money.MoneyRun.Databases;
import io.ratiskv.jepsen.money.SagaInput.Kind;
import io.ratiskv.jepsen.money.SagaInput.Response;
import io.ratiskv.jepsen.money.Transfer.Protocol;
import io.ratiskv.jepsen.money.Transfer.Report;
import io.ratiskv.transactions.DamagedException;
import io.ratiskv.transactions.DecisionUnknownException;
import io.ratiskv.transactions.GlobalTransaction;
import io.ratiskv.transactions.TransactionHeaders;
import io.ratiskv.transactions.saga.Saga;
import io.ratiskv.transactions.saga.SagaHandle;
import io.ratiskv.transactions.saga.SagaPhaseException;
import io.ratiskv.transactions.saga.SagaStep;
import io.ratiskv.transactions.saga.Sagas;
import io.ratiskv.transactions.saga.StepRefusedException;
import io.ratiskv.transactions.saga.Tcc;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Makes transfers sequentially on each of its threads and records their reported outcomes. Also runs the sagas. */
final class Teller {
    /** The first word of a call in the event file. */
    static final String TRANSFER_EVENT = "transfer";

    static final String INPUT_EVENT = "input";

    /** A two-phase commit is done. The arguments are the kinds of the calling and of the called service. */
    static final String KINDS_EVENT = "kinds";

    private static final Duration TRANSACTION_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(4);
    private static final Duration SAGA_WAIT_MAX = Duration.ofSeconds(8);
    private static final int AMOUNT_MAX = 200;
    private static final int START_ATTEMPTS_MAX = 10;

    private static final String SIGNAL = "approved";

    /** Within the range of the delays of inputs, so that signals race with their timeout. */
    private static final Duration SIGNAL_TIMEOUT = Duration.ofMillis(300);

    /**
     * An input is delayed by up to 2^n ms, with a random n up to this, so that it can meet any step on a fast or a slow
     * machine.
     */
    private static final int INPUT_DELAY_EXPONENT_MAX = 11;

    /** One saga in this many is sent a compensate command. */
    private static final int COMPENSATED_EVERY = 3;

    /** One saga in this many is refused after it has moved the money. */
    private static final int REFUSED_EVERY = 5;

    /** One TCC transfer in this many is cancelled while the response to its first try is lost. */
    private static final int UNANSWERED_EVERY = 8;

    private final Sagas sagas;
    private final Participant own;
    private final Map<String, Integer> ports;
    private final HttpClient http =
            HttpClient.newBuilder().connectTimeout(CALL_TIMEOUT).build();
    private final Saga<String> tcc;
    private final Saga<String> saga;

    /** @param ports of the services, by name */
    Teller(KvClient store, Participant own, Map<String, Integer> ports) {
        this.sagas = Sagas.of(store);
        this.own = own;
        this.ports = ports;
        this.tcc = Tcc.named("money-tcc", 1, Codec.TEXT)
                .participant(
                        Transfer.A,
                        s -> {
                            step(Transfer.A, Participant.TRY, s);
                            if (Math.floorMod(s.id().hashCode(), UNANSWERED_EVERY) == 0) {
                                sagas.compensate(s.id());
                                throw new IOException("the response is lost on purpose");
                            }
                        },
                        s -> {
                            step(Transfer.A, Movement.CONFIRM, s);
                            s.write(tx -> Fees.pay(tx, s.id()));
                        },
                        s -> undo(Transfer.A, Transfer.A, Movement.CANCEL, s))
                .participant(
                        Transfer.B,
                        s -> step(Transfer.B, Participant.TRY, s),
                        s -> step(Transfer.B, Movement.CONFIRM, s),
                        s -> undo(Transfer.B, Transfer.B, Movement.CANCEL, s))
                .build();
        this.saga = Saga.named("money-saga", 1, Codec.TEXT)
                .step("take", s -> step(Transfer.A, "take", s))
                .undo(s -> undo("take", Transfer.A, "untake", s))
                .step("give", s -> step(Transfer.B, "give", s))
                .undo(s -> undo("give", Transfer.B, "ungive", s))
                .step(Movement.CHECK, s -> {
                    if (Math.floorMod(s.id().hashCode(), REFUSED_EVERY) == 0) {
                        throw new StepRefusedException("not this one");
                    }
                    s.write(tx -> Fees.recordCheck(tx, s.id()));
                })
                .harmless()
                .signal(SIGNAL, SIGNAL_TIMEOUT)
                .pivot(Movement.FEE, s -> s.write(tx -> Fees.pay(tx, s.id())))
                .build();
    }

    /** Makes this process run sagas. */
    void runSagas() {
        runOnceAvailable(tcc);
        runOnceAvailable(saga);
    }

    /** A process may start while the store elects a leader. Each attempt waits until the client's deadline. */
    private void runOnceAvailable(Saga<String> definition) {
        for (int attempt = 1; ; attempt++) {
            try {
                sagas.run(definition);
                return;
            } catch (KvException e) {
                if (attempt == START_ATTEMPTS_MAX) {
                    throw e;
                }
                System.out.println("the sagas do not run yet: " + e);
            }
        }
    }

    /** Makes transfers until the process ends. */
    void work(Databases databases, String name, long seed, EventFile events) {
        Random random = new Random(seed);
        Protocol[] protocols = Protocol.values();
        for (int i = 0; ; i++) {
            long amount = 2L + random.nextInt(AMOUNT_MAX);
            amount = random.nextBoolean() ? amount : -amount;
            String id = name + "-" + i;
            Protocol protocol = protocols[i % protocols.length];
            List<String> places = places(databases, protocol, random);
            long call =
                    events.begin(TRANSFER_EVENT, id, protocol.name(), String.join(",", places), Long.toString(amount));
            Transfer transfer = new Transfer(id, protocol, places, amount, Report.UNKNOWN);
            Report report = protocol == Protocol.TWO_PHASE
                    ? twoPhase(transfer, ownPlaces(databases, random), events)
                    : bySaga(protocol == Protocol.TCC ? tcc : saga, transfer, inputs(protocol, random), events);
            events.end(call, report.name());
        }
    }

    /**
     * Two-phase commit uses all places, always in the same order, because no database detects a deadlock that spans
     * several. A saga uses two: the first in service {@code a}, the second in {@code b}.
     */
    private static List<String> places(Databases databases, Protocol protocol, Random random) {
        if (protocol == Protocol.TWO_PHASE || !databases.usesXa()) {
            return databases.places();
        }
        return shuffled(databases.places(), random).subList(0, 2);
    }

    /** Chooses the places that this service changes itself in two-phase commit: at least one, and never all. */
    private static List<String> ownPlaces(Databases databases, Random random) {
        List<String> possible = shuffled(databases.placesOf(Transfer.A), random);
        return possible.subList(0, 1 + random.nextInt(databases.places().size() - 1));
    }

    private static List<String> shuffled(List<String> places, Random random) {
        List<String> copy = new ArrayList<>(places);
        Collections.shuffle(copy, random);
        return copy;
    }

    private record DelayedInput(Kind kind, Duration delay) {}

    /** Chooses what to send to a saga, in which order, and when. */
    private static List<DelayedInput> inputs(Protocol protocol, Random random) {
        List<Kind> kinds = new ArrayList<>();
        if (protocol == Protocol.SAGA) {
            kinds.add(Kind.SIGNAL);
        }
        if (random.nextInt(COMPENSATED_EVERY) == 0) {
            kinds.add(Kind.COMPENSATE);
        }
        Collections.shuffle(kinds, random);
        return kinds.stream()
                .map(kind -> new DelayedInput(
                        kind, Duration.ofMillis(random.nextInt(2 << random.nextInt(INPUT_DELAY_EXPONENT_MAX)))))
                .toList();
    }

    private Report twoPhase(Transfer transfer, List<String> ownPlaces, EventFile events) {
        Set<String> calledKinds = new TreeSet<>();
        try {
            own.frontEnd().run(TRANSACTION_TIMEOUT, t -> {
                for (String place : transfer.places()) {
                    if (ownPlaces.contains(place)) {
                        own.pay(place, transfer.id(), transfer.gain(place));
                    } else {
                        HttpHeaders response = call(Transfer.B, Participant.PAY, body(transfer, "", place), t);
                        calledKinds.addAll(response.allValues(Participant.KIND_HEADER));
                    }
                }
                Fees.pay(t, transfer.id());
            });
            calledKinds.forEach(called -> events.begin(KINDS_EVENT, own.kind().name(), called));
            return Report.DONE;
        } catch (DecisionUnknownException e) {
            return Report.UNKNOWN;
        } catch (DamagedException e) {
            System.out.println(transfer + ": " + e);
            return Report.DAMAGED;
        } catch (Exception e) {
            System.out.println(transfer + ": " + e);
            return Report.NOT_DONE;
        }
    }

    private Report bySaga(Saga<String> definition, Transfer transfer, List<DelayedInput> inputs, EventFile events) {
        SagaHandle saga;
        try {
            saga = sagas.start(
                    definition, transfer.id(), transfer.amount() + " " + String.join(" ", transfer.places()));
        } catch (KvException e) {
            return e.outcome() == Outcome.NOT_APPLIED ? Report.NOT_DONE : Report.UNKNOWN;
        }
        try {
            for (DelayedInput input : inputs) {
                TimeUnit.MILLISECONDS.sleep(input.delay().toMillis());
                long call =
                        events.begin(INPUT_EVENT, transfer.id(), input.kind().name());
                events.end(call, send(transfer.id(), input.kind()).name());
            }
            return switch (saga.await(SAGA_WAIT_MAX).phase()) {
                case DONE -> Report.DONE;
                case UNDONE -> Report.NOT_DONE;
                case RUNNING, UNDOING, STUCK -> Report.UNKNOWN;
            };
        } catch (KvException e) {
            return Report.UNKNOWN;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Report.UNKNOWN;
        }
    }

    private Response send(String id, Kind kind) {
        try {
            return switch (kind) {
                case SIGNAL -> sagas.signal(id, SIGNAL, "") ? Response.ACCEPTED : Response.REJECTED;
                case COMPENSATE -> {
                    sagas.compensate(id);
                    yield Response.ACCEPTED;
                }
            };
        } catch (SagaPhaseException tooLate) {
            return Response.REJECTED;
        } catch (KvException e) {
            return e.outcome() == Outcome.NOT_APPLIED ? Response.REJECTED : Response.UNKNOWN;
        }
    }

    private void step(String service, String step, SagaStep<String> s)
            throws IOException, InterruptedException, StepRefusedException {
        List<String> input = List.of(s.input().split(" ", -1));
        List<String> places = input.subList(1, input.size());
        Transfer transfer = new Transfer(s.id(), Protocol.SAGA, places, Long.parseLong(input.get(0)), Report.UNKNOWN);
        call(service, step, body(transfer, s.key(), places.get(Transfer.SERVICES.indexOf(service))), null);
    }

    private static String body(Transfer transfer, String key, String place) {
        return transfer.id() + " " + key + " " + transfer.gain(place) + " " + place;
    }

    private void undo(String begun, String service, String step, SagaStep<String> s)
            throws IOException, InterruptedException, StepRefusedException {
        if (!Sabotage.BEGUN_NOT_UNDONE.here() || s.findAnswer(begun).isPresent()) {
            step(service, step, s);
        }
    }

    /** @param t the transaction in which the service shall take part */
    private HttpHeaders call(String service, String step, String body, @Nullable GlobalTransaction t)
            throws IOException, InterruptedException, StepRefusedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + ports.get(service) + "/" + step))
                .timeout(CALL_TIMEOUT)
                .POST(BodyPublishers.ofString(body));
        if (t != null) {
            TransactionHeaders.write(t, request::header);
        }
        HttpResponse<String> answer = http.send(request.build(), BodyHandlers.ofString());
        if (answer.statusCode() == Participant.REFUSED) {
            throw new StepRefusedException(answer.body());
        }
        if (answer.statusCode() != Participant.OK) {
            throw new IOException(service + " has failed: " + answer.body());
        }
        if (t != null) {
            TransactionHeaders.readVote(
                    t, name -> vote(answer.headers().firstValue(name).orElse(null)));
        }
        return answer.headers();
    }

    private static @Nullable String vote(@Nullable String vote) {
        // The last field lists the branches that the vote is for.
        return vote != null && Sabotage.VOTES_IGNORED.here() ? vote.substring(0, vote.lastIndexOf(';') + 1) : vote;
    }
}
