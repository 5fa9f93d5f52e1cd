package io.groupmembership.e2e.chaos;

import java.io.IOException;

/** Performs one operation after another, and records each result. */
interface WorkloadClient {
    void next() throws IOException, InterruptedException;
}
