package io.belay.replication;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

import io.belay.replication.log.Arbiter;
import io.belay.replication.log.OwnerState;
import io.belay.wire.MarketId;

/**
 * Several real nodes on one thread, with in-memory streams and journals, and a clock that the test advances. Unlike in
 * {@link TestCluster}, any node can become the owner of any market.
 */
public final class TestNodes
{
    public static final int ALPHA = 1;
    public static final int BETA = 2;
    public static final int GAMMA = 3;
    public static final int DELTA = 4;
    public static final long SECOND_NS = 1_000_000_000L;
    private static final String[] NAMES = {"", "alpha", "beta", "gamma", "delta"};

    public final List<MarketDefinition> markets = new ArrayList<>();
    public final List<TestNode> nodes = new ArrayList<>();
    public long nowNs = 1;
    /** Decides which node may run a market degraded. */
    public Arbiter arbiter = Arbiter.NONE;
    /** The directory for the nodes' snapshots, or null to disable snapshots. */
    public Path snapshots;
    private final boolean[][] isCut = new boolean[NAMES.length][NAMES.length];

    /** Creates the nodes without starting them. Alpha owns the markets, and beta is their standby. */
    public TestNodes(final int count, final String... marketNames)
    {
        Arrays.stream(marketNames).map(TestNodes::market).forEach(markets::add);
        for (int id = ALPHA; id <= count; id++)
        {
            nodes.add(new TestNode(id, this));
        }
    }

    /** Starts all nodes, and runs until the markets are live. */
    public static TestNodes live(final int count, final String... marketNames)
    {
        final TestNodes nodes = new TestNodes(count, marketNames);
        nodes.startAll();

        return nodes;
    }

    public void startAll()
    {
        nodes.forEach(TestNode::start);
        markets.forEach((market) -> runUntil(
            () -> OwnerState.LIVE == node(market.ownerNodeId()).view(market.name()).state()));
    }

    public static MarketDefinition market(final String name)
    {
        return new MarketDefinition(name, MarketId.of(name), ALPHA, BETA, 2);
    }

    public Map<Integer, String> names()
    {
        final Map<Integer, String> names = new LinkedHashMap<>();
        nodes.forEach((node) -> names.put(node.nodeId, name(node.nodeId)));

        return names;
    }

    public static String name(final int nodeId)
    {
        return NAMES[nodeId];
    }

    public TestNode node(final int nodeId)
    {
        return nodes.get(nodeId - 1);
    }

    /** Partitions two nodes from each other, or heals the partition. */
    public void cut(final int nodeId, final int otherId, final boolean value)
    {
        isCut[nodeId][otherId] = value;
        isCut[otherId][nodeId] = value;
    }

    public boolean isCut(final int nodeId, final int otherId)
    {
        return isCut[nodeId][otherId];
    }

    /** Runs one duty cycle of each running agent. */
    public void step()
    {
        nowNs += 20_000;
        nodes.forEach(TestNode::step);
    }

    /** Runs only one node, while the others are paused. */
    public void runAloneUntil(final TestNode node, final BooleanSupplier condition)
    {
        while (!condition.getAsBoolean())
        {
            nowNs += TestCluster.HEARTBEAT_NS / 100;
            node.step();
        }
    }

    /** Advances the clock in steps shorter than the heartbeat interval. */
    public void pass(final long durationNs)
    {
        final long endNs = nowNs + durationNs;
        while (nowNs < endNs)
        {
            nowNs += TestCluster.HEARTBEAT_NS / 10;
            step();
            step();
        }
    }

    public void runUntil(final BooleanSupplier condition)
    {
        for (int i = 0; !condition.getAsBoolean(); i++)
        {
            if (i > 20_000)
            {
                throw new AssertionError("the condition never became true: " + this);
            }

            nowNs += TestCluster.HEARTBEAT_NS / 100;
            step();
        }
    }

    @Override
    public String toString()
    {
        final StringBuilder text = new StringBuilder();
        nodes.forEach((node) -> text.append('\n').append(node));

        return text.toString();
    }
}
