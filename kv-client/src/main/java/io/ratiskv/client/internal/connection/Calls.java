package io.ratiskv.client.internal.connection;

import static io.ratiskv.client.internal.connection.threads.ClientThreads.runUnlessClosed;

import io.ratiskv.client.ClientClosedException;
import io.ratiskv.client.ClientObserver;
import io.ratiskv.client.InvalidArgumentException;
import io.ratiskv.client.KvException;
import io.ratiskv.client.Outcome;
import io.ratiskv.client.RangeResult;
import io.ratiskv.client.ServerFaultException;
import io.ratiskv.client.WriteResult;
import io.ratiskv.client.internal.cluster.Call;
import io.ratiskv.client.internal.cluster.CallOptions;
import io.ratiskv.client.internal.cluster.Rpc;
import io.ratiskv.client.internal.codec.DecodedRange;
import io.ratiskv.client.internal.codec.Errors;
import io.ratiskv.client.internal.codec.Failure;
import io.ratiskv.client.internal.codec.Requests;
import io.ratiskv.client.internal.codec.Responses;
import io.ratiskv.client.internal.connection.retry.Network;
import io.ratiskv.client.internal.connection.retry.ResponseSink;
import io.ratiskv.client.internal.connection.retry.RetryingCall;
import io.ratiskv.client.internal.connection.retry.Throttle;
import io.ratiskv.client.internal.connection.routing.Route;
import io.ratiskv.client.internal.connection.session.SessionKeeper;
import io.ratiskv.client.internal.connection.session.Write;
import io.ratiskv.client.internal.connection.threads.ClientThreads;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Response;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Starts calls. It validates and builds a request on the caller's thread, and passes it to the network thread. */
final class Calls {
    private final ClientThreads threads;
    private final InFlightLimiter gate;
    private final Network network;
    private final SessionKeeper keeper;

    Calls(ClientThreads threads, InFlightLimiter gate, Network network, SessionKeeper keeper) {
        this.threads = threads;
        this.gate = gate;
        this.network = network;
        this.keeper = keeper;
    }

    /** Prepares a call on the caller's thread, and returns the task that starts it on the network thread. */
    interface Begin<T> {
        Runnable prepare(Call<T> call, long deadlineNanos);
    }

    <T> Call<T> begin(CallOptions options, Begin<T> begin) {
        return begin(options, begin, true, null);
    }

    private <T> Call<T> begin(CallOptions options, Begin<T> begin, boolean throughGate, @Nullable Throttle throttle) {
        Call<T> call = Call.of(network.thread());
        long deadlineNanos = network.nanoTime() + options.deadline().toNanos();
        try {
            if (throughGate) {
                gate.checkEarly(options.mayWait());
            }
            if (throttle != null) {
                throttle.enter();
            }
            Runnable start = begin.prepare(call, deadlineNanos);
            if (throughGate) {
                gate.enter(deadlineNanos, options.mayWait());
                call.onEnd(gate::leave);
            }
            threads.loop().execute(start);
        } catch (InvalidArgumentException wrong) {
            throw wrong;
        } catch (KvException refused) {
            if (options.observer() != null && !call.isObserved()) {
                // Rejected before its kind was known.
                begin.prepare(call, deadlineNanos);
            }
            call.completeExceptionally(refused);
        } catch (RejectedExecutionException e) {
            call.completeExceptionally(new ClientClosedException("the client is closed", Outcome.NOT_APPLIED, null));
        }
        return call;
    }

    /** Starts a write, which is applied at most once. */
    <R extends WriteResult, T> Call<T> write(Rpc.Write<R, T> rpc, CallOptions options) {
        boolean limited = rpc.priority() == Rpc.Priority.LIMITED;
        Begin<T> writing = (call, deadlineNanos) -> {
            Call<WriteResult> result = new Call<>();
            Consumer<Request.Builder> fenced = request -> {
                rpc.body().accept(request);
                options.fences().forEach(fence -> request.addFences(Requests.fence(fence)));
            };
            Request template = build(options, fenced, call, result);
            result.handle((value, failure) -> {
                if (failure != null) {
                    call.completeExceptionally(failure);
                } else if (rpc.type().isInstance(value)) {
                    call.complete(rpc.convert().apply(rpc.type().cast(value)));
                } else {
                    // The response belongs to a different kind of write.
                    call.completeExceptionally(
                            new ServerFaultException("a member responded with " + value, Outcome.UNKNOWN, null));
                }
                return call;
            });
            Write write = new Write(network, keeper, template, deadlineNanos, options, rpc.priority(), result);
            call.onGiveUp(() -> runUnlessClosed(threads.loop(), write::giveUp));
            return () -> keeper.submit(write);
        };
        return begin(options, writing, limited, limited ? network.throttles().writes() : null);
    }

    /** Starts an idempotent request. */
    <T> Call<T> ask(Rpc.Query<T> query, CallOptions options) {
        Route route = Route.of(query.target());
        Function<List<Response>, T> decode = frames -> {
            Response frame = frames.get(0);
            if (!query.isExpected().test(frame)) {
                throw Responses.unexpected(frame);
            }
            return query.convert().apply(frame);
        };
        Begin<T> begin = (call, deadlineNanos) ->
                asking(query.body(), route, new Answering<>(decode, call), call, deadlineNanos, options)
                        .withGrace(query.grace().toNanos())
                        .withPriority(query.priority())::start;
        boolean limited = query.priority() == Rpc.Priority.LIMITED;
        return begin(options.withDeadline(options.deadline().plus(query.pollWait())), begin, limited, null);
    }

    /**
     * Like {@link #ask} for a range, and throttled while members reject reads.
     *
     * @param convert receives the result of the range, followed by those of further ranges
     */
    <T> Call<T> range(
            Consumer<Request.Builder> body, Route route, Function<List<RangeResult>, T> convert, CallOptions options) {
        Begin<T> reading = (call, deadlineNanos) -> {
            Function<List<RangeResult>, T> noted = results -> {
                call.answeredAfter(network.members().history().changes());
                return convert.apply(results);
            };
            Answering<T> answering = new Answering<>(frames -> noted.apply(Responses.ranges(frames)), call) {
                @Override
                public void found(DecodedRange answer) {
                    call.complete(noted.apply(answer.results()));
                }
            };
            return asking(body, route, answering, call, deadlineNanos, options)::start;
        };
        return begin(options, reading, true, network.throttles().reads());
    }

    private <T> RetryingCall asking(
            Consumer<Request.Builder> body,
            Route route,
            Answering<T> answering,
            Call<T> call,
            long deadlineNanos,
            CallOptions options) {
        RetryingCall asking = new RetryingCall(
                network, build(options, body, call, call), route, deadlineNanos, () -> null, answering);
        options.historyChanges().ifPresent(asking::madeAfter);
        call.onGiveUp(() -> runUnlessClosed(threads.loop(), () -> asking.end("aborted by the caller", null)));
        return asking;
    }

    /** Completes the call with the response. */
    private static class Answering<T> implements ResponseSink {
        private final Function<List<Response>, T> decode;
        private final Call<T> call;

        Answering(Function<List<Response>, T> decode, Call<T> call) {
            this.decode = decode;
            this.call = call;
        }

        @Override
        public void sent() {
            call.sent();
        }

        @Override
        public void answered(List<Response> frames) {
            try {
                call.complete(decode.apply(frames));
            } catch (KvException unreadable) {
                call.completeExceptionally(unreadable);
            }
        }

        @Override
        public void failed(Failure failure) {
            call.completeExceptionally(Errors.ofRead(failure));
        }
    }

    /**
     * @param call the call that the caller holds
     * @param sending the call that counts the attempts; may be the same
     */
    private static Request build(CallOptions options, Consumer<Request.Builder> body, Call<?> call, Call<?> sending) {
        Request.Builder request = Request.newBuilder();
        body.accept(request);
        if (!options.idempotencyKey().isEmpty()) {
            KeyedRequests.add(request, options.idempotencyKey());
        }
        ClientObserver observer = options.observer();
        String trace = null;
        if (observer != null) {
            ClientObserver.Observation observation =
                    observer.call(request.getBodyCase().name().toLowerCase(Locale.ROOT));
            call.observedBy(observation, sending);
            trace = observation.traceParent();
        }
        if (trace == null) {
            trace = options.traceParent().get();
        }
        if (trace != null) {
            request.setTraceParent(trace);
            TraceHeaders.add(request, trace);
        }
        return request.build();
    }
}
