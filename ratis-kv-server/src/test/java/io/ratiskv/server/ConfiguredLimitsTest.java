package io.ratiskv.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.protocol.memory.MemoryPlan;
import io.ratiskv.protocol.settings.ConfigProblems;
import io.ratiskv.protocol.settings.Settings;
import io.ratiskv.server.apply.StateLimits;
import io.ratiskv.server.audit.AuditLevel;
import io.ratiskv.server.command.CommandLimits;
import io.ratiskv.server.config.LimitsConfig;
import io.ratiskv.server.config.MemoryConfig;
import io.ratiskv.server.config.ServerConfig;
import io.ratiskv.server.consensus.MemberId;
import io.ratiskv.server.propose.BatchLimits;
import io.ratiskv.server.raft.RaftMemberConfig;
import io.ratiskv.server.read.ReadLimits;
import io.ratiskv.server.transport.FrontEndLimits;
import io.ratiskv.server.watch.WatchLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Between what can be set and what the packages do with it. */
class ConfiguredLimitsTest {
    private static final List<String> ENOUGH =
            List.of("--member.id=n1", "--cluster.id=demo", "--member.data-directory=n1", "--cluster.peers=n1=h:1/h:2");

    private static ServerConfig config(String... more) {
        List<String> flags = new ArrayList<>(ENOUGH);
        flags.addAll(List.of(more));
        return ServerConfig.parse(flags.toArray(String[]::new), Map.of());
    }

    @Test
    void request_limits_cannot_be_configured_above_the_protocol_limits() {
        CommandLimits fixed = CommandLimits.PROTOCOL;
        ServerConfig most = config(
                "--limits.max-key-bytes=" + fixed.keyBytesMax(),
                "--limits.max-request-bytes=" + fixed.valueBytesMax(),
                "--limits.max-txn-operations=" + fixed.txnOperationsMax());

        assertThat(most.get(LimitsConfig.MAX_KEY_BYTES)).isEqualTo(fixed.keyBytesMax());
        assertThatThrownBy(() -> config("--limits.max-key-bytes=" + (fixed.keyBytesMax() + 1)))
                .isInstanceOf(ConfigProblems.class);
        assertThatThrownBy(() -> config("--limits.max-request-bytes=" + (fixed.valueBytesMax() + 1)))
                .isInstanceOf(ConfigProblems.class);
        assertThatThrownBy(() -> config("--limits.max-txn-operations=" + (fixed.txnOperationsMax() + 1)))
                .isInstanceOf(ConfigProblems.class);
    }

    @Test
    void the_budget_for_partial_frames_depends_on_the_heap_size() {
        assertThat(FrontEndLimits.of(config().settings(), MemoryPlan.ofContainer(1024L << 20))
                        .memory()
                        .partialFrameBytesMax())
                .isEqualTo(128 << 20);
        assertThat(FrontEndLimits.of(config().settings(), MemoryPlan.ofContainer(832L << 20))
                        .memory()
                        .partialFrameBytesMax())
                .isBetween(416L << 16, 64L << 20);
    }

    @Test
    void the_audit_log_is_enabled_only_with_certificates() {
        assertThat(AuditLevel.of(config())).isEqualTo(AuditLevel.OFF);
        assertThat(AuditLevel.of(config("--security.audit=writes"))).isEqualTo(AuditLevel.OFF);
        assertThat(AuditLevel.of(config("--security.certificates=tls"))).isEqualTo(AuditLevel.CHANGES);
    }

    @Test
    void the_default_configuration_converts_to_valid_settings_for_each_package() {
        ServerConfig config = config();

        assertThat(RaftMemberConfig.of(config, MemberId.drawn("n1"), List.of(), null)
                        .bootstrap())
                .isFalse();
        assertThat(BatchLimits.of(config.settings()).batch().bytesMax()).isEqualTo(1 << 20);
        assertThat(FrontEndLimits.of(config.settings(), config.memory())
                        .request()
                        .keyBytesMax())
                .isEqualTo(16_384);
        assertThat(ReadLimits.of(config.settings(), config.memory())).isNotNull();
        assertThat(StateLimits.of(config.settings(), config.memory())).isNotNull();
    }

    @Test
    void the_defaults_that_tests_use_are_those_of_a_member() {
        Settings member = config().settings();

        MemoryPlan small = MemoryConfig.plan(member, new MemoryPlan.Limits(Long.MAX_VALUE, 512L << 20, 256L << 20));

        assertThat(StateLimits.defaults()).isEqualTo(StateLimits.of(member, small));
        assertThat(CommandLimits.defaults()).isEqualTo(CommandLimits.of(member));
        assertThat(BatchLimits.defaults()).isEqualTo(BatchLimits.of(member));
        assertThat(ReadLimits.defaults()).isEqualTo(ReadLimits.of(member, config().memory()));
        assertThat(WatchLimits.defaults()).isEqualTo(WatchLimits.of(member));
        assertThat(FrontEndLimits.defaults()).isEqualTo(FrontEndLimits.of(member, config().memory()));
    }
}
