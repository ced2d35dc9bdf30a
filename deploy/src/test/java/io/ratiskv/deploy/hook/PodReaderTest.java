package io.ratiskv.deploy.hook;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.deploy.hook.MemberPod.State;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PodReaderTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            READY         | 'conditions': [{'type': 'Ready', 'status': 'True'}]
            STOPPED       | 'conditions': [{'type': 'Ready', 'status': 'False'}]
            NOT_READY     | 'containerStatuses': [{'name': 'kv', 'state': {'running': {}}, 'lastState': {'terminated': {'exitCode': 2}}}]
            NOT_READY     | 'containerStatuses': [{'name': 'gateway', 'state': {'terminated': {'exitCode': 2}}}, {'name': 'kv', 'state': {'running': {}}}]
            STOPPED       | 'containerStatuses': [{'name': 'gateway', 'state': {'running': {}}}, {'name': 'kv', 'state': {'terminated': {'exitCode': 137}}}]
            MISCONFIGURED | 'containerStatuses': [{'name': 'kv', 'state': {'waiting': {}}, 'lastState': {'terminated': {'exitCode': 4}}}]
            MISCONFIGURED | 'initContainerStatuses': [{'name': 'recovery', 'state': {'terminated': {'exitCode': 2}}}]
            STOPPED       | 'initContainerStatuses': [{'name': 'recovery', 'state': {'terminated': {'exitCode': 0}}, 'lastState': {'terminated': {'exitCode': 2}}}]
            """)
    void the_state_depends_on_the_container_of_the_member(State state, String status) throws IOException {
        assertThat(read("{'status': {" + status + "}}").state()).isEqualTo(state);
    }

    @Test
    void a_pod_that_is_being_deleted_is_not_ready_although_it_says_so() throws IOException {
        assertThat(
                        read("{'metadata': {'deletionTimestamp': 'now'}, 'status': {'conditions': [{'type': 'Ready', 'status': 'True'}]}}")
                                .state())
                .isEqualTo(State.TERMINATING);
    }

    @Test
    void the_problem_is_the_termination_message_of_the_container_or_the_message_of_the_scheduler() throws IOException {
        assertThat(
                        read("{'status': {'containerStatuses': [{'name': 'kv', 'state': {'waiting': {'message': 'back-off'}},"
                                        + " 'lastState': {'terminated': {'exitCode': 2, 'message': 'unknown setting'}}}]}}")
                                .problem())
                .isEqualTo("container kv exited with code 2: unknown setting");
        assertThat(read("{'status': {'conditions': [{'type': 'PodScheduled', 'message': 'no node'}]}}")
                        .problem())
                .isEqualTo("no node");
    }

    private static MemberPod read(String pod) throws IOException {
        return PodReader.read(Json.parse(pod.replace('\'', '"')));
    }
}
