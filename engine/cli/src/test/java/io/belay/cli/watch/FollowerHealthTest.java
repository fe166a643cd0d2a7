package io.belay.cli.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.util.List;
import java.util.Map;

import io.belay.node.MarketField;
import io.belay.node.MarketFollower;
import io.belay.node.MarketFollower.State;
import io.belay.node.MarketTable;
import io.belay.node.NodeBackups;
import io.belay.node.NodeCounters.NodeField;
import io.belay.node.NodeStatus;
import io.belay.node.runtime.NodeReport;
import io.belay.replication.log.OwnerState;
import io.belay.sbe.wal.Alone;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FollowerHealthTest
{
    private static final long OWNER = 1;
    private static final long NEITHER = 3;

    private static ClusterView view(
        final long role, final long state, final long w, final long minimumW, final MarketFollower... followers)
    {
        final NodeStatus.Market row = new NodeStatus.Market("M", 1, Map.of(
            MarketField.ROLE, role, MarketField.STATE, state, MarketField.W, w, MarketField.CONFIGURED_W, 2L,
            MarketField.OWNER_NODE, 1L, MarketField.STANDBY_NODE, 2L, MarketField.ALONE, (long)Alone.ARBITER.value(),
            MarketField.MINIMUM_W, minimumW,
            MarketField.FOLLOWERS, (long)(OWNER == role ? MarketTable.HAS_FOLLOWERS : MarketTable.IS_FOLLOWER)),
            Map.of(1, "alpha", 2, "beta"), List.of(followers));
        final NodeReport report = new NodeReport(0, 0, Map.of(NodeField.STARTED, 1L), List.of(row), NodeBackups.NONE);

        return ClusterView.of(Instant.EPOCH, List.of(new NodeView(OWNER == role ? "alpha" : "gamma", "h:1", report)),
            List.of(new ClusterView.Coordinator("c1", "h:1", "LEADS")), List.of("M"), (any) -> true);
    }

    private static MarketFollower follower(final boolean isRemote, final State state)
    {
        return new MarketFollower(isRemote ? "delta" : "gamma", isRemote ? "west" : "", isRemote, state, 7, -1, -1, 0);
    }

    @ParameterizedTest
    @CsvSource({
        "2, FOLLOWING, FOLLOWING, WELL, goes on",
        "2, BEHIND, FOLLOWING, AT_RISK, may stop",
        "2, NO_REPORT, FOLLOWING, AT_RISK, stops",
        "2, DIVERGED, FOLLOWING, AT_RISK, stops",
        "2, UNKNOWN, FOLLOWING, AT_RISK, stops",
        "2, FOLLOWING, BEHIND, AT_RISK, goes on",
        "1, NO_REPORT, FOLLOWING, AT_RISK, goes on"})
    void shouldCountOnlyALocalFollowerAsTheNextStandby(
        final long minimumW, final State local, final State remote, final ClusterHealth health, final String effect)
    {
        final ClusterView view =
            view(OWNER, OwnerState.LIVE.code(), 2, minimumW, follower(false, local), follower(true, remote));

        assertEquals(health, view.health());
        assertEquals(effect, view.markets().get(0).nextFailureEffect());
        assertEquals(State.FOLLOWING != remote, view.reasons().toString().contains("recovery point"));
        assertEquals(!"goes on".equals(effect), view.reasons().toString().contains("the next failure stops appends"));
    }

    @Test
    void shouldReportATermBelowTheMinimumAsDownAndNeverAsDegraded()
    {
        final ClusterView view = view(OWNER, OwnerState.REPAIRING.code(), 1, 2, follower(false, State.DIVERGED));
        final String reason = view.reasons().get(0);

        assertEquals(ClusterHealth.DOWN, view.health());
        assertTrue(reason.contains("below w.min") && reason.contains("belay rejoin"), reason);
        assertFalse(reason.contains("degraded") || view.markets().get(0).row().isShortOfDisks(), reason);
    }

    @Test
    void shouldShowTheRecoveryPointOfTheLastFollowerButNeverOfferItAsTheStandby()
    {
        final ClusterView lost = view(NEITHER, State.OWNER_SILENT.code, 2, 2, follower(false, State.OWNER_SILENT));
        final MarketView fed = view(NEITHER, State.FOLLOWING.code, 2, 2, follower(false, State.FOLLOWING)).markets().get(0);

        assertEquals(List.of("M: not accepting appends: start alpha or its standby; a follower may lack acknowledged entries"),
            lost.reasons());
        assertTrue(lost.json().contains("\"state\":\"OWNER_SILENT\",\"txid\":7,\"lag\":null"), lost::json);
        assertEquals("UNSURE beta", fed.state() + " " + fed.standby());
    }

    @Test
    void shouldNameTheSitePromotionIfOnlyARemoteFollowerResponds()
    {
        final String reason = view(NEITHER, State.OWNER_SILENT.code, 2, 2, follower(true, State.OWNER_SILENT)).reasons().get(0);

        assertTrue(reason.endsWith("see 'belay site promote'"), reason);
    }
}
