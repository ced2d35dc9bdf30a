package io.ratiskv.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.server.KvServerMain;
import io.ratiskv.testing.Jvms;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InvalidClassException;
import java.io.ObjectInputFilter;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.math.BigInteger;
import java.net.ConnectException;
import java.net.URI;
import java.nio.channels.ClosedChannelException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.apache.ratis.protocol.exceptions.AlreadyClosedException;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.protocol.exceptions.StateMachineException;
import org.apache.ratis.protocol.exceptions.TimeoutIOException;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.util.IOUtils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class ReceivedObjectsTest {
    static Stream<Throwable> exceptionsThatMembersSend() {
        Throwable suppressing = new StateMachineException("with company", new IOException("disk"));
        suppressing.addSuppressed(new IllegalStateException("beside"));
        return Stream.of(
                suppressing,
                new ServerNotReadyException("not yet"),
                new TimeoutIOException("late"),
                new AlreadyClosedException("gone"),
                new CompletionException(new ExecutionException(new TimeoutException("late"))),
                new ConnectException("refused"),
                new ClosedChannelException(),
                new OutOfMemoryError("full"));
    }

    @ParameterizedTest
    @MethodSource("exceptionsThatMembersSend")
    void exceptions_that_members_send_each_other_are_deserialized(Throwable sent)
            throws IOException, ClassNotFoundException {
        Throwable received = (Throwable) read(bytes(sent));
        assertThat(received).hasSameClassAs(sent).hasMessage(sent.getMessage());
        assertThat(received.getStackTrace()).isEqualTo(sent.getStackTrace());
        assertThat(received.getSuppressed()).hasSameSizeAs(sent.getSuppressed());
    }

    @Test
    void a_grpc_status_code_is_deserialized() throws IOException, ClassNotFoundException {
        assertThat(Status.Code.valueOf(read(bytes(Status.Code.UNAVAILABLE)).toString()))
                .isEqualTo(Status.Code.UNAVAILABLE);
    }

    static Stream<Object> whatNobodyHasToSend() throws IOException {
        return Stream.of(
                BigInteger.TWO,
                // Hashes and comparisons are what chains of gadgets begin with.
                new HashMap<>(Map.of("a", 1)),
                new HashSet<>(Set.of("a")),
                new PriorityQueue<>(List.of(1)),
                URI.create("http://nowhere.invalid/").toURL(),
                new javax.management.BadAttributeValueExpException("x"));
    }

    @ParameterizedTest
    @MethodSource("whatNobodyHasToSend")
    void classes_outside_the_allowlist_are_rejected(Object sent) throws IOException {
        byte[] bytes = bytes(sent);
        assertThatThrownBy(() -> read(bytes))
                .isInstanceOf(InvalidClassException.class)
                .hasMessageContaining("REJECTED");
    }

    @Test
    void an_array_of_a_rejected_class_is_rejected() throws IOException {
        byte[] bytes = bytes(new BigInteger[1]);
        assertThatThrownBy(() -> read(bytes)).isInstanceOf(InvalidClassException.class);
    }

    @Test
    void an_exception_whose_cause_carries_a_rejected_class_is_rejected() throws IOException {
        byte[] bytes = bytes(new IllegalStateException("innocent", new Carrier()));
        assertThatThrownBy(() -> read(bytes)).isInstanceOf(InvalidClassException.class);
    }

    @Test
    void a_large_object_is_refused_before_it_fills_the_heap() throws IOException {
        byte[] bytes = bytes(new byte[20_000]);
        assertThatThrownBy(() -> read(bytes)).isInstanceOf(InvalidClassException.class);
    }

    @ParameterizedTest
    @CsvSource({
        "-Dnothing=chosen,in: StateMachineException,refused: BigInteger",
        "-Djdk.serialFilter=*,in: StateMachineException,in: BigInteger"
    })
    void a_member_installs_the_serial_filter_unless_a_jvm_option_sets_another(
            String option, String exception, String foreign) throws IOException {
        Process member = Jvms.process(Receiver.class, List.of(option))
                .redirectErrorStream(true)
                .start();
        assertThat(member.inputReader().lines()).contains(exception, foreign);
    }

    /** Starts as a member does, and receives by Ratis' own hand. */
    static final class Receiver {
        private Receiver() {}

        public static void main(String[] args) throws InterruptedException {
            KvServerMain.main(new String[] {"--help"});
            receive(new StateMachineException("expected"));
            receive(BigInteger.TWO);
        }

        private static void receive(Object sent) {
            byte[] bytes = IOUtils.object2Bytes((Serializable) sent);
            String name = sent.getClass().getSimpleName();
            try {
                IOUtils.bytes2Object(bytes, sent.getClass());
                System.out.println("in: " + name);
            } catch (RuntimeException e) {
                System.out.println("refused: " + name);
            }
        }
    }

    private static final class Carrier extends Exception {
        private static final long serialVersionUID = 1L;

        private final HashMap<String, String> load = new HashMap<>();

        @Override
        public String getMessage() {
            return "with " + load.size();
        }
    }

    private static byte[] bytes(Object object) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ObjectOutputStream out = new ObjectOutputStream(bytes)) {
            out.writeObject(object);
        }
        return bytes.toByteArray();
    }

    private static Object read(byte[] bytes) throws IOException, ClassNotFoundException {
        try (ObjectInputStream in = new ObjectInputStream(new ByteArrayInputStream(bytes))) {
            in.setObjectInputFilter(ObjectInputFilter.Config.createFilter(ReceivedObjects.FILTER));
            return in.readObject();
        }
    }
}
