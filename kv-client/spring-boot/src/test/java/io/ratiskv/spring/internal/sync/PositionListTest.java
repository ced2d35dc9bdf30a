package io.ratiskv.spring.internal.sync;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.spring.KvPositionException;
import io.ratiskv.spring.KvPositions;
import io.ratiskv.sync.OutboxPositions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PositionListTest {
    @Test
    void the_highest_position_of_each_source_is_kept() {
        PositionList list = new PositionList()
                .add("shop.0000000a.10, shop.0000000a.9,,shop2.0000000a.1")
                .add("shop.0000000b.3");

        assertThat(list.of("shop")).containsExactly("shop.0000000a.10", "shop.0000000b.3");
    }

    @Test
    void a_placeholder_of_an_outbox_is_never_passed_on_to_another_relay() {
        assertThat(KvPositions.HEADER).isEqualTo(OutboxPositions.HEADER);
        assertThat(new PositionList().add("shop@,crm@my+schema").text()).isEqualTo("crm.open,shop.open");
    }

    @ParameterizedTest
    @ValueSource(strings = {"shop", "shop.0000000a.0", "shop.0000000a.9999999999999999999", "Shop.open", "a.open\nb"})
    void a_malformed_item_is_rejected(String header) {
        assertThatThrownBy(() -> new PositionList().add(header)).isInstanceOf(KvPositionException.class);
    }

    @Test
    void the_length_and_the_number_of_sets_are_limited() {
        PositionList full = new PositionList();
        for (int i = 0; i < PositionList.ITEMS_MAX; i++) {
            full.add("%040d.0000000a.999999999999999999".formatted(i));
        }

        assertThat(new PositionList().add(full.text()).text()).isEqualTo(full.text());
        assertThatThrownBy(() -> full.add("shop.open")).hasMessageContaining("more than 32 sets");
        assertThatThrownBy(() -> new PositionList().add(",".repeat(4_097))).hasMessageContaining("4096 characters");
    }
}
