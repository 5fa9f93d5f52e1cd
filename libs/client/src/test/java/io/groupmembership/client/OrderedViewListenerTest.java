package io.groupmembership.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.protocol.api.View;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class OrderedViewListenerTest {
    private static View view(long number) {
        return new View("default", "g", number, null, List.of());
    }

    @Test
    void anOldViewIsNeverDeliveredAfterANewOne() {
        List<View> told = new ArrayList<>();
        OrderedViewListener listener = new OrderedViewListener(told::add);

        listener.accept(2, view(8));
        listener.accept(1, view(7));
        listener.accept(2, view(8));
        // the views of a new cluster start at 1 again
        listener.accept(3, view(1));

        assertThat(told).extracting(View::view).containsExactly(8L, 1L);
    }
}
