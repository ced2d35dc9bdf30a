package io.ratiskv.client.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.Lease;
import java.lang.reflect.Proxy;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;

class WaiterTest {
    @Test
    void an_entry_stays_alive_if_a_late_renewal_arrives_during_the_check() {
        Iterator<Lease.State> states =
                List.of(Lease.State.AT_RISK, Lease.State.ALIVE).iterator();
        Lease renewed = (Lease) Proxy.newProxyInstance(
                Lease.class.getClassLoader(), new Class<?>[] {Lease.class}, (self, method, args) -> states.next());

        assertThat(new Waiter(Bytes.of("a"), renewed, 1).isAlive()).isTrue();
    }
}
