package io.belay.cli.watch;

import com.sun.management.ThreadMXBean;
import io.belay.node.MarketField;
import io.belay.node.MarketTable;
import io.belay.node.NodeBackups;
import io.belay.node.NodeCounters.NodeField;
import io.belay.node.NodeStatus;
import io.belay.node.internal.MachineReport;
import io.belay.node.runtime.NodeReport;
import io.belay.replication.log.OwnerState;
import io.belay.sbe.wal.Alone;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import java.lang.management.ManagementFactory;
import java.time.Instant;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class ClusterViewTest
{
    private static final Map<Integer, String> NAMES = Map.of(1, "alpha", 2, "beta");
    private static final long FOLLOWING = 2;
    private static final long OWNER_SILENT = 5;
    private static final List<ClusterView.Coordinator> DECIDING = List.of(new ClusterView.Coordinator("c1", "h:1", "LEADS"));

    private static NodeStatus.Market row(
        final boolean isOwner, final long state, final long w, final Alone alone, final long failoverAfterNs)
    {
        return new NodeStatus.Market("M", 1, Map.of(
            MarketField.ROLE, isOwner ? 1L : 2L, MarketField.STATE, state, MarketField.W, w, MarketField.CONFIGURED_W, 2L,
            MarketField.OWNER_NODE, 1L, MarketField.STANDBY_NODE, 2L, MarketField.ALONE, (long)alone.value(),
            MarketField.FAILOVER_AFTER_NS, failoverAfterNs), NAMES);
    }

    private static NodeStatus.Market live(final long w, final Alone alone)
    {
        return row(true, OwnerState.LIVE.code(), w, alone, 0);
    }

    private static NodeView node(final String name, final NodeStatus.Market row, final long silentMs)
    {
        return new NodeView(name, "h:1",
            null == row ? null : new NodeReport(0, silentMs, Map.of(NodeField.STARTED, 1L), List.of(row), NodeBackups.NONE));
    }

    private static ClusterView view(
        final NodeStatus.Market alpha, final NodeStatus.Market beta, final List<ClusterView.Coordinator> coordinators)
    {
        return ClusterView.of(Instant.EPOCH, List.of(node("alpha", alpha, 0), node("beta", beta, 0)), coordinators, List.of("M"),
            (any) -> true);
    }

    private static String summary(final ClusterView view)
    {
        return view.health() + " " + view.markets().get(0).state() + " " + view.markets().get(0).nextFailureEffect();
    }

    @Test
    void shouldShowRowsWhenNoNodeResponds()
    {
        final ClusterView view = view(null, null, List.of());

        assertEquals("DOWN UNKNOWN ", summary(view));
        assertEquals(List.of("NO ANSWER", "NO ANSWER"), view.nodes().stream().map(NodeView::state).toList());
        assertEquals(3, view.reasons().size());
    }

    @Test
    void shouldReportDownWhileMarketAcceptsNoAppends()
    {
        final ClusterView orphan = view(null, row(false, OWNER_SILENT, 2, Alone.STANDBY, 0), List.of());

        assertEquals("DOWN NO OWNER ", summary(orphan));
        assertEquals("M: not accepting appends: start alpha, or 'belay promote' beta", orphan.reasons().get(0));
        assertEquals("DOWN REPAIRING ",
            summary(view(row(true, OwnerState.REPAIRING.code(), 2, Alone.STANDBY, 0), null, List.of())));
    }

    @Test
    void shouldReportNeitherDownNorHealthyWhileANodeOfAnEarlierVersionMayOwnAMarket()
    {
        final NodeStatus.Market orphan = row(false, OWNER_SILENT, 2, Alone.STANDBY, 0);

        assertEquals("AT_RISK UNKNOWN ", summary(withOldNode("alpha", null)));
        assertEquals("AT_RISK UNSURE ", summary(withOldNode("alpha", row(false, FOLLOWING, 2, Alone.STANDBY, 0))));
        assertEquals("AT_RISK UNKNOWN ", summary(withOldNode("alpha", orphan)));
        assertEquals("M: may be owned by a node of an earlier version; check 'belay status' of alpha",
            withOldNode("alpha", orphan).reasons().get(0));
        assertEquals("DOWN NO OWNER ", summary(withOldNode("gamma", orphan)), "gamma holds no replica of the market");
    }

    private static ClusterView withOldNode(final String name, final NodeStatus.Market beta)
    {
        return ClusterView.of(
            Instant.EPOCH, List.of(new NodeView(name, "h:1", null, true), node("beta", beta, 0)), List.of(), List.of("M"),
            (any) -> true);
    }

    @Test
    void shouldReportAtRiskWhenTheStandbyIsSlow()
    {
        final Map<MarketField, Long> values = new EnumMap<>(live(2, Alone.OWNER).values());
        values.put(MarketField.STANDBY_SLOW, 1L);
        final ClusterView view =
            view(new NodeStatus.Market("M", 1, values, NAMES), row(false, FOLLOWING, 2, Alone.OWNER, 0), List.of());

        assertEquals(ClusterHealth.AT_RISK, view.health());
        assertEquals(List.of("M: appends are delayed because beta is slow: check its disk and network"), view.reasons());
    }

    @Test
    void shouldReportDownWhileAMarketNeedsAFullDisk()
    {
        final NodeView full = new NodeView("beta", "h:1", new NodeReport(0, 0,
            Map.of(NodeField.STARTED, 1L, NodeField.JOURNAL_WAITS, 1L), List.of(row(false, FOLLOWING, 2, Alone.OWNER, 0)),
            NodeBackups.NONE));

        for (final int w : List.of(1, 2))
        {
            assertEquals(2 == w ? ClusterHealth.DOWN : ClusterHealth.AT_RISK, ClusterView.of(
                Instant.EPOCH, List.of(node("alpha", live(w, Alone.OWNER), 0), full), List.of(), List.of("M"),
                (any) -> true).health());
        }
    }

    @Test
    void shouldNotTrustStalledNode()
    {
        final ClusterView view =
            ClusterView.of(Instant.EPOCH, List.of(node("alpha", live(1, Alone.OWNER), 5_000)), List.of(), List.of("M"),
                (any) -> true);

        assertEquals("DOWN UNKNOWN ", summary(view));
        assertEquals("STALLED", view.nodes().get(0).state());
    }

    @Test
    void shouldReportAtRiskWhenAllMarketsAreLiveButComponentIsDown()
    {
        final NodeStatus.Market following = row(false, FOLLOWING, 2, Alone.ARBITER, 1);

        assertEquals("AT_RISK LIVE loses data", summary(view(live(1, Alone.OWNER), null, List.of())));
        assertEquals("AT_RISK UNSURE ", summary(view(null, following, List.of())));
        assertEquals("AT_RISK 2 OWNERS loses data", summary(view(live(1, Alone.OWNER), live(1, Alone.OWNER), List.of())));
        assertEquals("AT_RISK LIVE may stop", summary(view(live(2, Alone.ARBITER), following,
            List.of(DECIDING.get(0), new ClusterView.Coordinator("c2", "h:2", "AWAY")))));
    }

    @Test
    void shouldNotPromiseFailoverOfAMarketThatTheCoordinatorsDoNotKnow()
    {
        final List<NodeView> nodes =
            List.of(node("alpha", live(2, Alone.ARBITER), 0), node("beta", row(false, FOLLOWING, 2, Alone.ARBITER, 1), 0));
        final ClusterView unknown = ClusterView.of(Instant.EPOCH, nodes, DECIDING, List.of("M"), (any) -> false);

        assertEquals("WELL LIVE stops", summary(unknown));
        assertTrue(unknown.warnings().toString().startsWith("[M: cannot fail over until"), unknown.warnings()::toString);
        assertTrue(unknown.json().contains("\"warnings\":[\"M: cannot fail over until"), unknown::json);
        assertEquals(List.of(), ClusterView.of(Instant.EPOCH, nodes, DECIDING, List.of("M"), (any) -> true).warnings());
        assertEquals(List.of(), ClusterView.of(Instant.EPOCH, nodes, List.of(), List.of("M"), (any) -> false).warnings());
    }

    @Test
    void shouldNotWarnThatTheCoordinatorsDoNotKnowANewOrClosedMarket()
    {
        for (final int state : List.of(MarketTable.JUST_CREATED, MarketTable.CLOSED))
        {
            final List<NodeView> nodes = List.of(node("alpha", listed(live(2, Alone.ARBITER), state), 0),
                node("beta", row(false, FOLLOWING, 2, Alone.ARBITER, 1), 0));
            final ClusterView view = ClusterView.of(Instant.EPOCH, nodes, DECIDING, List.of("M"), (any) -> false);

            assertEquals("stops", view.markets().get(0).nextFailureEffect());
            assertEquals(List.of(), view.warnings());
        }
    }

    @Test
    void shouldNotAdviseARestartWhenAMarketStopsOnlyBecauseOfItsMinimumW()
    {
        final ClusterView view =
            view(withMinimumW(live(2, Alone.ARBITER)), withMinimumW(row(false, FOLLOWING, 2, Alone.ARBITER, 1)), DECIDING);

        assertEquals("WELL LIVE stops", summary(view));
        assertEquals(List.of(), view.warnings());
    }

    private static NodeStatus.Market withMinimumW(final NodeStatus.Market row)
    {
        final Map<MarketField, Long> values = new EnumMap<>(row.values());
        values.put(MarketField.MINIMUM_W, 2L);

        return new NodeStatus.Market(row.name(), row.id(), values, NAMES);
    }

    @Test
    void shouldReportEffectOfNextFailure()
    {
        final NodeStatus.Market heir = row(false, FOLLOWING, 2, Alone.STANDBY, 1);

        assertEquals("WELL LIVE goes on", summary(view(live(2, Alone.ARBITER), heir, DECIDING)));
        assertEquals("DOWN LIVE stops",
            summary(view(live(2, Alone.ARBITER), heir, List.of(new ClusterView.Coordinator("c1", "h:1", "THERE")))));
        assertEquals("WELL LIVE stops if alpha", summary(view(live(2, Alone.OWNER), heir, List.of())));
        assertEquals("WELL LIVE stops if beta", summary(view(live(2, Alone.STANDBY), heir, List.of())));
        assertEquals("WELL LIVE stops",
            summary(view(live(2, Alone.STANDBY), row(false, FOLLOWING, 2, Alone.STANDBY, 0), List.of())));
    }

    @Test
    void shouldDecodeOrRejectArbitraryReportBytes()
    {
        final long seed = Long.getLong("belay.test.seed", 1);
        final Random random = new Random(seed);
        final ThreadMXBean threads = (ThreadMXBean)ManagementFactory.getThreadMXBean();
        for (int i = 0; i < 20_000; i++)
        {
            final UnsafeBuffer bytes = new UnsafeBuffer(new byte[84 + random.nextInt(300)]);
            bytes.putInt(20, 1); // Zero counters, followed by a table of the current version.
            for (int offset = 24; offset + Integer.BYTES <= bytes.capacity(); offset += Integer.BYTES)
            {
                bytes.putInt(offset, 0 == random.nextInt(20) ? random.nextInt() : random.nextInt(1 << random.nextInt(8)));
            }

            final long allocatedBefore = threads.getCurrentThreadAllocatedBytes();
            final NodeReport report = NodeReport.decode(bytes.byteArray(), bytes.capacity());
            assertTrue(threads.getCurrentThreadAllocatedBytes() - allocatedBefore < 16 << 20, "memory, with seed " + seed);
            assertTrue(null == report || report.markets().size() < 10, "seed " + seed);
        }
    }

    private static NodeStatus.Market listed(final NodeStatus.Market row, final long flags)
    {
        final Map<MarketField, Long> values = new EnumMap<>(row.values());
        values.put(MarketField.LIST_STATE, flags);

        return new NodeStatus.Market(row.name(), row.id(), values, NAMES);
    }

    @Test
    void shouldReportAConflictButNotAClosedMarketAsAProblem()
    {
        final NodeStatus.Market closed = listed(live(2, Alone.OWNER), MarketTable.CLOSED);
        final NodeStatus.Market standby = row(false, FOLLOWING, 2, Alone.OWNER, 0);
        final ClusterView conflict = view(closed, listed(standby, MarketTable.CLOSED | MarketTable.CONFLICTING), List.of());

        assertEquals("AT_RISK CONFLICT stops if alpha", summary(conflict));
        assertEquals(List.of("M: " + MarketLifecycle.CONFLICT_ADVICE), conflict.reasons());
        assertEquals("WELL CLOSED stops if alpha", summary(view(closed, standby, List.of())));
    }

    @Test
    void shouldExcuseOnlyAMarketThatIsNewAtAllNodesAndHasNotFailed()
    {
        final NodeStatus.Market opening = row(true, OwnerState.ESTABLISHING.code(), 2, Alone.OWNER, 0);
        final NodeStatus.Market failed = row(true, OwnerState.REPAIRING.code(), 2, Alone.OWNER, 0);
        final NodeStatus.Market waiting = listed(row(false, 0, 2, Alone.OWNER, 0), MarketTable.JUST_CREATED);

        assertEquals("DOWN OPENING ", summary(view(opening, waiting, List.of())));
        assertEquals("DOWN REPAIRING ", summary(view(listed(failed, MarketTable.JUST_CREATED), waiting, List.of())));
        assertEquals("WELL CREATING ", summary(view(listed(opening, MarketTable.JUST_CREATED), waiting, List.of())));
    }

    @Test
    void shouldForgetAMarketThatOneNodeHasDeleted()
    {
        final NodeView alpha = new NodeView("alpha", "h:1", new NodeReport(0, 0, Map.of(NodeField.STARTED, 1L), List.of(),
            NodeBackups.NONE, "{}", List.of(),
            MachineReport.parse(new MachineReport(Map.of(), false, Map.of(), Set.of("M")).format())));
        final ClusterView view = ClusterView.of(
            Instant.EPOCH, List.of(alpha, node("beta", row(false, 0, 2, Alone.OWNER, 0), 0)), List.of(), List.of("M"),
            (any) -> true);

        assertEquals(List.of(), view.markets());
        assertEquals(ClusterHealth.WELL, view.health());
        assertEquals(ClusterHealth.DOWN,
            ClusterView.of(Instant.EPOCH, List.of(node("alpha", null, 0)), List.of(), List.of(), (any) -> true).health());
    }
}
