package io.belay.replication.term;

import io.belay.replication.MarketDefinition;
import io.belay.replication.feed.OwnerLinks;
import io.belay.replication.internal.follower.FollowerReport;
import io.belay.replication.internal.machine.LocalMachine;
import io.belay.replication.internal.machine.LocalMachine.Readiness;
import io.belay.replication.log.OwnerNode;
import io.belay.replication.log.OwnerState;
import io.belay.sbe.runner.MessageHeaderDecoder;
import io.belay.sbe.runner.RunnerReadinessDecoder;
import io.belay.sbe.wal.HandoverCode;
import org.agrona.DirectBuffer;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.collections.Long2ObjectHashMap;

import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

/**
 * Keeps the markets of a state machine together, and with a ready replica. Nodes tell each other at every heartbeat whether their
 * replicas are ready. These notices only start or delay ordinary hand-overs, so safety does not depend on them.
 */
final class MachinePlacement
{
    private static final int VALID_HEARTBEATS = 10;
    /** An output market that has just arrived waits this long for its command market. */
    private static final long SETTLE_NS = 1_000_000_000L;
    /** Each attempt pauses the outputs. */
    private static final long RETRY_NS = 5_000_000_000L;
    /** A standby is replaced only after this time, in which a replica may restart, or an operator may assign the other market. */
    private static final long SWAP_AFTER_NS = 5_000_000_000L;
    private static final long SWAP_INTERVAL_NS = 30_000_000_000L;

    private final OwnerNode node;
    private final PeerNodes nodes;
    private final OwnerLinks links;
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final RunnerReadinessDecoder notice = new RunnerReadinessDecoder();
    private final Long2ObjectHashMap<OwnerMarket> markets;
    private final List<Machine> machines = new ArrayList<>();
    private final Long2ObjectHashMap<Machine> byMarketId = new Long2ObjectHashMap<>();

    private final class Machine
    {
        final OwnerMarket commands;
        /** The last notice of each other node, and its time. */
        final Int2ObjectHashMap<Readiness> peers = new Int2ObjectHashMap<>();
        final Long2LongHashMap noticeNs = new Long2LongHashMap(Long.MIN_VALUE);
        OwnerMarket outputs;
        /** Null if this node knows the state machine only from notices. */
        Readiness local;
        /** Whether only other nodes know of a replica. It outlasts their notices, because this node may have to take over. */
        boolean hasRunElsewhere;
        boolean isPaired;
        long retryNs = node.nanoTime();
        /** The earliest time at which a standby is replaced. */
        long swapNs = retryNs + SWAP_AFTER_NS;

        Machine(final OwnerMarket commands)
        {
            this.commands = commands;
        }

        /** A node that has never had a replica sends no notices. One that is down or older than 0.4 is unknown. */
        Readiness at(final int nodeId)
        {
            if (nodeId == node.id())
            {
                return null == local ? Readiness.NOT_READY : local;
            }

            if (peers.containsKey(nodeId) && node.nanoTime() - noticeNs.get(nodeId) < noticeLifetimeNs())
            {
                return peers.get(nodeId);
            }

            return exchangesNotices(nodeId) ? Readiness.NOT_READY : Readiness.UNKNOWN;
        }

        boolean isReadyAt(final int nodeId)
        {
            return at(nodeId).isReady();
        }

        boolean isReadyElsewhere()
        {
            for (final int nodeId : nodes.otherNodeIds())
            {
                if (isReadyAt(nodeId))
                {
                    return true;
                }
            }

            return false;
        }

        /** The markets of a state machine that does not run are ordinary ones. */
        boolean uses(final OwnerMarket market)
        {
            return (market == commands || market == outputs) && (isReadyAt(node.id()) || isReadyElsewhere());
        }
    }

    MachinePlacement(
        final OwnerNode node, final PeerNodes nodes, final OwnerLinks links, final Long2ObjectHashMap<OwnerMarket> markets)
    {
        this.node = node;
        this.nodes = nodes;
        this.links = links;
        this.markets = markets;
    }

    private Machine machineOf(final OwnerMarket market)
    {
        Machine machine = byMarketId.get(market.log().marketId());
        if (null == machine)
        {
            machine = new Machine(market);
            machines.add(machine);
            byMarketId.put(market.log().marketId(), machine);
        }

        return machine;
    }

    void onMarketRemoved(final OwnerMarket market)
    {
        machines.remove(byMarketId.remove(market.log().marketId()));
        machines.forEach((machine) -> machine.outputs = market == machine.outputs ? null : machine.outputs);
    }

    /** Returns whether a replica of a state machine on this market is known here, or at another node. */
    boolean isCommandMarket(final long marketId)
    {
        if (!byMarketId.containsKey(marketId) || null == byMarketId.get(marketId).local)
        {
            readLocal();
        }

        final Machine machine = byMarketId.get(marketId);

        return null != machine && (null != machine.local || machine.hasRunElsewhere);
    }

    /** Returns for how long a node that has died may still seem to have a ready replica. */
    long noticeLifetimeNs()
    {
        return VALID_HEARTBEATS * node.config().heartbeatIntervalNs();
    }

    private boolean exchangesNotices(final int nodeId)
    {
        return null != nodes.publisher(nodeId) && links.to(nodeId).exchangesReadiness();
    }

    /** Handles a valid RunnerReadiness message. */
    void onNotice(final DirectBuffer buffer, final int offset)
    {
        final OwnerMarket market = markets.get(notice.wrapAndApplyHeader(buffer, offset, header).marketId());
        if (null == market || notice.toNodeId() != node.id() || null == nodes.publisher(notice.fromNodeId()))
        {
            return;
        }

        final Machine machine = machineOf(market);
        final Readiness readiness = Readiness.of(notice.readiness());
        machine.peers.put(notice.fromNodeId(), readiness);
        machine.noticeNs.put(notice.fromNodeId(), node.nanoTime());
        machine.hasRunElsewhere = null == machine.local && (machine.hasRunElsewhere || readiness.isReady());
        if (Readiness.PRIMARY == readiness && 0 != notice.outputMarketId())
        {
            machine.outputs = markets.get(notice.outputMarketId());
        }
    }

    private void readLocal()
    {
        for (int i = 0; i < machines.size(); i++)
        {
            machines.get(i).local = null;
        }

        final List<LocalMachine> local = node.machines.local();
        for (int i = 0; i < local.size(); i++)
        {
            if (!markets.containsKey(local.get(i).marketId()))
            {
                continue; // The market is being added or deleted.
            }

            final Machine machine = machineOf(markets.get(local.get(i).marketId()));
            machine.local = local.get(i).readiness();
            if (null == machine.outputs || Readiness.PRIMARY == machine.local)
            {
                machine.outputs = markets.get(local.get(i).outputMarketId());
            }
        }
    }

    void doPeriodicWork(final long nowNs)
    {
        readLocal();
        for (int i = 0; i < machines.size(); i++)
        {
            final Machine machine = machines.get(i);
            final long marketId = machine.commands.log().marketId();
            for (final int nodeId : nodes.otherNodeIds())
            {
                if (null != machine.local && !node.disk().isStalled() && exchangesNotices(nodeId))
                {
                    nodes.publisher(nodeId).readiness(
                        marketId, null == machine.outputs ? 0 : machine.outputs.log().marketId(), machine.local.code);
                }
            }

            if (machine.isPaired != (machine.isReadyAt(node.id()) && machine.isReadyElsewhere()))
            {
                machine.isPaired = !machine.isPaired;
                node.machines.setPaired(marketId, machine.isPaired);
            }

            if (null != machine.outputs && nowNs - machine.retryNs >= 0 && mustFollow(machine.outputs, nowNs))
            {
                machine.retryNs = nowNs + RETRY_NS;
                machine.outputs.ownerChangeRunner.begin(new Handover(
                    machine.outputs, node, nodes, null, nodes.publisher(machine.outputs.standbyNodeId()), node.nextSession()));
            }

            alignStandbys(machine, nowNs);
        }
    }

    /** Makes a follower the standby if only it has a ready replica, or if the output market could not otherwise be moved. */
    private void alignStandbys(final Machine machine, final long nowNs)
    {
        final int readyNodeId = readyFollower(machine);
        final boolean swapsCommands = MarketDefinition.NOBODY != readyNodeId;
        final int outputsNodeId = swapsCommands ? readyNodeId : standbyForOutputs(machine);
        final boolean swapsOutputs =
            null != machine.outputs && maySwap(machine.outputs, outputsNodeId) && machine.outputs == partnerOf(machine.commands);
        if (!swapsCommands && !swapsOutputs)
        {
            machine.swapNs = nowNs + Math.max(SWAP_AFTER_NS, machine.swapNs - nowNs);
        }
        else if (nowNs - machine.swapNs >= 0 && (!swapsCommands || isSwapQuick(machine.commands, readyNodeId)) &&
            (!swapsOutputs || isSwapQuick(machine.outputs, outputsNodeId)))
        {
            machine.swapNs = nowNs + SWAP_INTERVAL_NS;
            if (swapsCommands)
            {
                swap(machine.commands, readyNodeId, "has no ready replica of the state machine");
            }

            if (swapsOutputs)
            {
                swap(machine.outputs, outputsNodeId, "is not a replica of the state machine's command market");
            }
        }
    }

    /** Returns a follower with a ready replica if this node owns the command market, and its standby has none. */
    private int readyFollower(final Machine machine)
    {
        for (final int nodeId : nodes.otherNodeIds())
        {
            final FollowerReport report = machine.commands.sharedState().followerReport(nodeId);
            if (null != report && maySwap(machine.commands, nodeId) && machine.isReadyAt(nodeId) &&
                report.isEligible(node.nanoTime()) && Readiness.NOT_READY == machine.at(machine.commands.standbyNodeId()))
            {
                return nodeId;
            }
        }

        return MarketDefinition.NOBODY;
    }

    /** Returns the node to which the output market must be able to move: the primary's, or else the command market's standby. */
    private int standbyForOutputs(final Machine machine)
    {
        if (machine.commands.isOwner())
        {
            return machine.commands.term.partnerNodeId();
        }

        for (final int nodeId : nodes.otherNodeIds())
        {
            if (Readiness.PRIMARY == machine.at(nodeId))
            {
                return nodeId;
            }
        }

        return MarketDefinition.NOBODY;
    }

    /** A standby at another site is an operator's choice, and stays. */
    private boolean maySwap(final OwnerMarket market, final int nodeId)
    {
        return market.definition.changesAutomatically() && market.isOwner() && OwnerState.LIVE == market.state() &&
            2 == market.w() && nodeId != market.standbyNodeId() && null != market.sharedState().followerReport(nodeId) &&
            nodes.isAtLocalSite(nodeId) && nodes.isAtLocalSite(market.standbyNodeId());
    }

    /** Tells an operator why {@link #alignStandbys} would replace a new standby. Returns an empty string if it would not. */
    @SuppressWarnings("TimeUnitConversionChecker") // The constant is a whole number of the larger unit.
    String assignmentWarning(final OwnerMarket market, final int standbyId)
    {
        if (MarketDefinition.NOBODY == standbyId || !market.definition.changesAutomatically() || !nodes.isAtLocalSite(standbyId))
        {
            return "";
        }

        final IntPredicate mayReplace = (nodeId) ->
            nodeId != standbyId && null != market.sharedState().followerReport(nodeId) && nodes.isAtLocalSite(nodeId);
        final String warning = "the owner will replace this standby again, after " + NANOSECONDS.toSeconds(SWAP_AFTER_NS) +
            " s at the earliest, unless you ";
        for (final Machine machine : machines)
        {
            if (market == machine.commands && Readiness.NOT_READY == machine.at(standbyId) &&
                IntStream.of(nodes.otherNodeIds()).filter(mayReplace).anyMatch(machine::isReadyAt))
            {
                return warning + "start a replica of the state machine beside it";
            }

            if (market == machine.outputs && market == partnerOf(machine.commands) && mayReplace.test(standbyForOutputs(machine)))
            {
                return warning + "also assign it to the state machine's command market " + machine.commands.name();
            }
        }

        return "";
    }

    private static boolean isSwapQuick(final OwnerMarket market, final int nodeId)
    {
        return !market.ownerChangeRunner.isBusy() && market.selector.isCaughtUp(nodeId);
    }

    private void swap(final OwnerMarket market, final int nodeId, final String why)
    {
        market.reportCondition("standby " + nodes.name(market.standbyNodeId()) + " " + why + ", and is replaced by follower " +
            nodes.name(nodeId), true);
        market.ownerChangeRunner.begin(StandbyAssignment.automatic(market, node, nodes, nodeId));
    }

    /** Ranks a node as a market's next standby: highest if it has the state machine's other market, then if it is ready. */
    int rankAsStandby(final OwnerMarket market, final int nodeId)
    {
        final OwnerMarket partner = partnerOf(market);
        if (null != partner && nodeId == (partner.isOwner() ? partner.term.partnerNodeId() : partner.lastKnownOwnerNodeId()))
        {
            return 2;
        }

        for (int i = 0; i < machines.size(); i++)
        {
            if (machines.get(i).uses(market) && machines.get(i).isReadyAt(nodeId))
            {
                return 1;
            }
        }

        return 0;
    }

    /** Returns whether this node owns an output market, and all state machines that publish there are at its standby. */
    private boolean mustFollow(final OwnerMarket outputs, final long nowNs)
    {
        final int targetId = outputs.standbyNodeId();
        if (HandoverCode.ACCEPTED != Handover.checkPreconditions(outputs, targetId) || nodes.isShuttingDown(targetId) ||
            nowNs - outputs.termStateMachine.establishedNs() < SETTLE_NS)
        {
            return false;
        }

        boolean isUsed = false;
        for (int i = 0; i < machines.size(); i++)
        {
            final Machine machine = machines.get(i);
            if (machine.uses(outputs) && (machine.commands.isOwner() || Readiness.PRIMARY != machine.at(targetId)))
            {
                return false;
            }

            isUsed |= machine.uses(outputs);
        }

        return isUsed;
    }

    /** Returns the command market of a state machine that a planned move would leave without a ready replica, or null. */
    OwnerMarket findUnready(final OwnerMarket market, final int targetId)
    {
        readLocal();
        for (int i = 0; i < machines.size(); i++)
        {
            final Machine machine = machines.get(i);
            final int ownerId = machine.commands.lastKnownOwnerNodeId();
            if (machine.uses(market) && ownerId == market.lastKnownOwnerNodeId() && machine.isReadyAt(ownerId) &&
                Readiness.NOT_READY == machine.at(targetId))
            {
                return machine.commands;
            }
        }

        return null;
    }

    /** Returns the market that moves together with one, or null. An output market of several state machines stays. */
    OwnerMarket partnerOf(final OwnerMarket market)
    {
        for (int i = 0; i < machines.size(); i++)
        {
            final Machine machine = machines.get(i);
            if (null != machine.outputs && machine.uses(market) && 1 == userCount(machine.outputs))
            {
                return market == machine.commands ? machine.outputs : machine.commands;
            }
        }

        return null;
    }

    private int userCount(final OwnerMarket market)
    {
        int count = 0;
        for (int i = 0; i < machines.size(); i++)
        {
            count += machines.get(i).uses(market) ? 1 : 0;
        }

        return count;
    }
}
