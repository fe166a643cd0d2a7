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
 * Several nodes in one thread, any of which may come to own any market: the classes of production over pipes, journals
 * in memory and a clock that the test moves.
 */
public final class TestNodes
{
    public static final int ALPHA = 1;
    public static final int BETA = 2;
    public static final int GAMMA = 3;
    public static final long SECOND_NS = 1_000_000_000L;
    private static final String[] NAMES = {"", "alpha", "beta", "gamma"};

    public final List<MarketDefinition> markets = new ArrayList<>();
    public final List<TestNode> nodes = new ArrayList<>();
    public long nowNs = 1;
    /** Of markets that either node may go on with. */
    public Arbiter arbiter = Arbiter.NONE;
    /** Where nodes keep snapshots; null when they do without. */
    public Path snapshots;
    private final boolean[][] isCut = new boolean[NAMES.length][NAMES.length];

    /** Markets are owned by alpha, with beta as their standby, unless they are said to be another's. */
    public TestNodes(final int count, final String... marketNames)
    {
        Arrays.stream(marketNames).map(TestNodes::market).forEach(markets::add);
        for (int id = ALPHA; id <= count; id++)
        {
            nodes.add(new TestNode(id, this));
        }
    }

    /** All nodes started, each with a client, the markets live. */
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

    /** Two nodes do not hear each other any more, or do again. */
    public void cut(final int nodeId, final int otherId, final boolean value)
    {
        isCut[nodeId][otherId] = value;
        isCut[otherId][nodeId] = value;
    }

    public boolean isCut(final int nodeId, final int otherId)
    {
        return isCut[nodeId][otherId];
    }

    /** One duty cycle of each agent that runs. */
    public void step()
    {
        nowNs += 20_000;
        nodes.forEach(TestNode::step);
    }

    /** The other nodes stand still, and do not know it. */
    public void runAloneUntil(final TestNode node, final BooleanSupplier condition)
    {
        while (!condition.getAsBoolean())
        {
            nowNs += TestCluster.HEARTBEAT_NS / 100;
            node.step();
        }
    }

    /** Lets a time pass in steps small enough for heartbeats. */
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
                throw new AssertionError("it did not come: " + this);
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
