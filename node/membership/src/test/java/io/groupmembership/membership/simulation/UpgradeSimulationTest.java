package io.groupmembership.membership.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** From format level 10 on, members without a lease don't lead ahead of those with one, and reports can't be replayed. */
class UpgradeSimulationTest {

    private static final int SEEDS = 60;

    @Test
    void nothingBreaks() throws InterruptedException {
        assertThat(SeedRunner.assertNothingBreaks("upgrade", Plan::ofUpgrade, 0, SEEDS))
                .isGreaterThan(SEEDS);
    }

    @Test
    void aMemberThatGetsBackInLineWithoutALeaseIsDetected() {
        LeadMutation mutation =
                new LeadMutation("a member without a lease gets back in line", "leaseless", new Parts() {
                    @Override
                    public boolean leadNeedsNoLease() {
                        return true;
                    }
                });

        assertThat(mutation.isDetectedBy(Plan.seeds(0, 500), Plan::ofUpgrade)).isTrue();
    }

    @Test
    void aReplayedReportIsDetected() {
        LeadMutation mutation = new LeadMutation("the numbers of reports are ignored", "replay", new Parts() {
            @Override
            public boolean acceptsOldReports() {
                return true;
            }
        });

        assertThat(mutation.isDetectedBy(Plan.seeds(0, 500), Plan::ofUpgrade)).isTrue();
    }
}
