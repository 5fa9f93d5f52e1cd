package io.groupmembership.sidecar.member;

import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.groupmembership.sidecar.rules.lease.LeaseRelease.PromiseRecord;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class PodPromiseStoreTest {
    @Test
    void aClosedStoreRefusesAPromiseThatItCannotRecord() {
        PodPromiseStore store = new PodPromiseStore(UUID.randomUUID().toString(), new ErrorLog(_ -> {}));
        store.close();

        assertThatIllegalStateException().isThrownBy(() -> store.accept(new PromiseRecord(UUID.randomUUID(), 1, 2, 3)));
    }
}
