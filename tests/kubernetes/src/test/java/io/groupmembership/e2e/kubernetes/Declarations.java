package io.groupmembership.e2e.kubernetes;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The incidents that tests have declared. A declaration lasts until the end of the test that has made it, or of the
 * class if no test was running. It also covers what happened until then, and is reported later.
 */
final class Declarations {
    private record Declaration(Predicate<Incident> covers, String reason) {}

    private final List<Declaration> ofClass = new ArrayList<>();
    private final List<Declaration> ofTest = new ArrayList<>();

    /** Each of these is limited to one run, or to the past, so none has to be removed. */
    private final List<Declaration> limited = new ArrayList<>();

    private boolean testRuns;

    synchronized void add(Predicate<Incident> covers, String reason) {
        (testRuns ? ofTest : ofClass).add(new Declaration(covers, reason));
    }

    /** Declares the exit of one run. It may come after the test's end. */
    synchronized void addExit(String containerId, List<Integer> codes, String reason) {
        limited.add(new Declaration(
                incident -> incident instanceof Incident.Exit exit
                        && exit.run().containerId().equals(containerId)
                        && codes.contains(exit.code()),
                reason));
    }

    /** Returns why an incident is expected; empty if nobody has declared it. */
    synchronized Optional<String> reasonFor(Incident incident) {
        return List.of(ofTest, ofClass, limited).stream()
                .flatMap(List::stream)
                .filter(declaration -> declaration.covers().test(incident))
                .map(Declaration::reason)
                .findFirst();
    }

    synchronized void beginTest() {
        testRuns = true;
    }

    synchronized void endTest(Instant now) {
        testRuns = false;
        end(ofTest, now);
    }

    synchronized void endClass(Instant now) {
        end(ofClass, now);
    }

    private void end(List<Declaration> declarations, Instant now) {
        for (Declaration one : declarations) {
            limited.add(new Declaration(
                    one.covers().and(incident -> !incident.time().isAfter(now)), one.reason()));
        }
        declarations.clear();
    }
}
