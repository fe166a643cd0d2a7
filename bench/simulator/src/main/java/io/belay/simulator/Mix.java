package io.belay.simulator;

import java.util.List;
import java.util.stream.Stream;

/**
 * The topology and features of a simulation run, which determine the faults that can be injected.
 */
enum Mix
{
    /** Both nodes own markets, and fsynced data is never lost. */
    TWO_WAY(2),
    /** One node owns all markets, so the other node's disk can be replaced at any time. */
    ONE_WAY(2),
    /** Both nodes own markets, none at W=1, so either disk can be corrupted while the other is intact. */
    DAMAGED_DISKS(2),
    /** Operators promote standbys and hand markets over, and owners may run at W=1. Fsynced data is never lost. */
    CHANGES(2),
    /** Like CHANGES, with a third node that can be assigned as a standby. */
    THREE_NODES(3),
    /** Three nodes, of which one at a time loses its disk; operators then force the promotion of another. */
    LOST_DISKS(3),
    /** Clients store snapshots, retention deletes the entries that they cover, and a replaced disk is restored from them. */
    SNAPSHOTS(2),
    /** Like CHANGES, with trading processes that use the production client. */
    TRADERS(2),
    /** Like CHANGES, with automatic failover when an owner is unresponsive. */
    HEIRS(2),
    /** Like HEIRS, with graceful shutdowns and restarts. */
    RESTARTS(2),
    /** Like HEIRS, but either node of a market may run at W=1 if the coordinators permit it. */
    ARBITER(2),
    /** Like ARBITER, with a third node that replaces a lost standby or owner. */
    SPARES(3),
    /** No nodes; the production journal runs on real files with simulated power cuts. */
    FILES(0),
    /** No nodes; coordinators elect a leader and serve reads. */
    LEADERS(0),
    /** Like RESTARTS, with simulated and production clients that request early acknowledgements. */
    HELD(2),
    /** Like HELD, but the coordinators decide which node may run at W=1. */
    HELD_ARBITER(2),
    /** Like CHANGES, with cold tier writers. The run ends with a forced promotion, the loss of the site, and a rebuild. */
    COLD(2),
    /** No nodes; machines download published files from each other. */
    PULLS(0),
    /** Like RESTARTS, with a key-value store on one market: one replica per node, and clients. */
    KV(2),
    /**
     * Like HELD, with bursts of appends, batching clients, and batches that are torn, overlap or are split by a failover.
     */
    BATCHES(2),
    /** Like SNAPSHOTS, with a cold tier that has snapshots and retention, loses objects, and reports recovery points. */
    BACKUPS(2),
    /** Like HELD, with read leases on all markets, drifting clocks, and nodes that restart with leases disabled. */
    LEASES(2),
    /** Like SPARES, with leases as in LEASES. */
    LEASES_ARBITER(3),
    /** Like THREE_NODES, with leases as in LEASES. */
    LEASES_MANUAL(3),
    /** Like ARBITER, with a store as in KV. */
    KV_ARBITER(2),
    /** Like CHANGES, with a store as in KV. */
    KV_MANUAL(2),
    /** Like RESTARTS, with a store whose ranges move between three markets. */
    SHARDS(2),
    /** Like SPARES, with a store as in SHARDS. Each market begins on another pair of nodes. */
    SHARDS_SPARES(3),

    /** Like RESTARTS, with a replicated state machine on one market, its gateways, and its outputs on another market. */
    RUNNER(2),

    /** Like CHANGES, with a state machine as in RUNNER. */
    RUNNER_MANUAL(2),

    /** Like ARBITER, with a state machine as in RUNNER. */
    RUNNER_ARBITER(2),
    /** Like CHANGES, but entries become unreadable on both nodes, which repair each other. */
    REPAIRS(2),
    /** Like SNAPSHOTS, but the markets are plain streams with an age limit: retention deletes any committed frame. */
    STREAMS(2),
    /** Like RESTARTS, with nodes that compare their clocks, which jump by up to a year. */
    CLOCKS(2),
    /** Like SHARDS, with clocks as in CLOCKS. Some jumps reach the timestamps of a shard. */
    SHARDS_CLOCKS(2),
    /** Like HEIRS, with two spares, which a restarted node asks for forced promotions. */
    FOUR_NODES(4),
    /** Like ARBITER, with graceful shutdowns, read leases, a follower for each market, and a minimum W of 2. */
    FOLLOWERS(3),
    /** Like RESTARTS, with two followers for each market, one of which is at another site. Markets may run at W=1. */
    FOLLOWERS_SITES(4),
    /** Like SNAPSHOTS, with a follower that retention overtakes. */
    FOLLOWERS_SNAPSHOTS(3),
    /** Like STREAMS, with a follower that retention overtakes. */
    FOLLOWERS_STREAMS(3),
    /** Like LOST_DISKS, with a follower for each market. */
    FOLLOWERS_LOST_DISKS(3),
    /** Like KV_ARBITER, with a follower that has a replica too, and a minimum W of 2. */
    KV_FOLLOWERS(3),
    /** Like RUNNER_ARBITER, with two followers that have replicas too, and a minimum W of 2. */
    RUNNER_FOLLOWERS(4),
    /** Like RESTARTS, but operators create, close and delete markets, and replace disks. */
    MARKETS(2),
    /** Like MARKETS, with coordinators, and a third node that follows most markets. */
    MARKETS_FOLLOWERS(3);

    private static final List<Mix> CLUSTERS = Stream.of(values())
        .filter((mix) -> mix.hasNodes() && TRADERS != mix && COLD != mix && BACKUPS != mix && !mix.failsOver())
        .filter((mix) -> !mix.hasLeases() && !mix.hasRunner() && REPAIRS != mix && STREAMS != mix && !mix.hasFollowers())
        .toList();

    final int nodeCount;

    Mix(final int nodeCount)
    {
        this.nodeCount = nodeCount;
    }

    boolean hasNodes()
    {
        return nodeCount > 0;
    }

    /** Returns whether operators change the placement of markets. */
    boolean isOperated()
    {
        return CHANGES == this || TRADERS == this || failsOver() || THREE_NODES == this || destroysDisks() || COLD == this ||
            LEASES_MANUAL == this || KV_MANUAL == this || RUNNER_MANUAL == this || REPAIRS == this;
    }

    /** Returns whether standbys take over automatically. */
    boolean failsOver()
    {
        return HEIRS == this || FOUR_NODES == this || stopsNodes() || isArbitrated();
    }

    /** Returns whether the coordinators decide which node of a market may run at W=1. */
    boolean isArbitrated()
    {
        return ARBITER == this || replacesStandbys() || HELD_ARBITER == this || KV_ARBITER == this ||
            RUNNER_ARBITER == this || FOLLOWERS == this || KV_FOLLOWERS == this || RUNNER_FOLLOWERS == this ||
            MARKETS_FOLLOWERS == this;
    }

    /** Returns whether a disk may lose fsynced data. */
    boolean losesDisks()
    {
        return ONE_WAY == this || DAMAGED_DISKS == this || destroysDisks() || storesSnapshots() || changesMarkets();
    }

    /** Returns whether the disk of an owner may be destroyed, so that an operator must force a promotion. */
    boolean destroysDisks()
    {
        return LOST_DISKS == this || FOLLOWERS_LOST_DISKS == this;
    }

    boolean asksForHeld()
    {
        return HELD == this || HELD_ARBITER == this || BATCHES == this || LEASES == this;
    }

    boolean stopsNodes()
    {
        return RESTARTS == this || asksForHeld() || KV == this || SHARDS == this || RUNNER == this || comparesClocks() ||
            FOLLOWERS == this || FOLLOWERS_SITES == this || changesMarkets();
    }

    /** Returns whether there are trading processes that use the production client. */
    boolean hasTraders()
    {
        return TRADERS == this || asksForHeld();
    }

    /**
     * Returns whether idle markets renew their clock ceiling. ARBITER is excluded to keep its runs stable, because some planted
     * faults appear in only one of thousands of its seeds. Two other mixes cover renewal with coordinators.
     */
    boolean renewsQuietCeilings()
    {
        return ARBITER != this;
    }

    /** Returns whether a standby that stays unavailable is replaced automatically. */
    boolean replacesStandbys()
    {
        return SPARES == this || LEASES_ARBITER == this || SHARDS_SPARES == this;
    }

    /** Returns whether any market has read leases. The nodes' monotonic clocks then drift. */
    boolean hasLeases()
    {
        return hasStore() || hasShards() || disturbsLeases();
    }

    /** Returns whether all markets have read leases, and some faults are aimed at them. */
    boolean disturbsLeases()
    {
        return LEASES == this || LEASES_ARBITER == this || LEASES_MANUAL == this || FOLLOWERS == this;
    }

    /** Returns whether the first market holds a key-value store. */
    boolean hasStore()
    {
        return KV == this || KV_ARBITER == this || KV_MANUAL == this || KV_FOLLOWERS == this;
    }

    /** Returns whether the replicated markets hold a sharded key-value store. */
    boolean hasShards()
    {
        return SHARDS == this || SHARDS_SPARES == this || SHARDS_CLOCKS == this;
    }

    /** Returns whether the nodes compare their clocks, as in production. The other mixes lack that to keep their runs stable. */
    boolean comparesClocks()
    {
        return CLOCKS == this || SHARDS_CLOCKS == this;
    }

    /** Returns whether the nodes announce forced promotions, as in production. The others lack that to keep their runs stable. */
    boolean fences()
    {
        return FOUR_NODES == this || LOST_DISKS == this || COLD == this || hasFollowers() || changesMarkets();
    }

    /** Returns whether the first market is the log of a replicated state machine. */
    boolean hasRunner()
    {
        return RUNNER == this || RUNNER_MANUAL == this || RUNNER_ARBITER == this || RUNNER_FOLLOWERS == this;
    }

    boolean storesSnapshots()
    {
        return SNAPSHOTS == this || BACKUPS == this || hasPlainStreams() || FOLLOWERS_SNAPSHOTS == this;
    }

    /** Returns whether retention deletes frames without a snapshot. */
    boolean hasPlainStreams()
    {
        return STREAMS == this || FOLLOWERS_STREAMS == this;
    }

    /** Returns whether every node keeps every market, as its owner, its standby or a follower. */
    boolean hasFollowers()
    {
        return FOLLOWERS == this || FOLLOWERS_SITES == this || FOLLOWERS_SNAPSHOTS == this || KV_FOLLOWERS == this ||
            RUNNER_FOLLOWERS == this || FOLLOWERS_STREAMS == this || FOLLOWERS_LOST_DISKS == this || MARKETS_FOLLOWERS == this;
    }

    /** Returns whether the nodes have a market list, as in production. The other mixes lack it to keep their runs stable. */
    boolean changesMarkets()
    {
        return MARKETS == this || MARKETS_FOLLOWERS == this;
    }

    /**
     * Returns whether production clients learn of no features, as with an earlier release. That keeps the runs stable in which
     * they need none. BATCHES and the mixes with state machines cover the negotiation.
     */
    boolean dropsFeatureProbes()
    {
        return BATCHES != this && !hasRunner();
    }

    /** Returns the lowest W at which the markets commit. */
    int wMin()
    {
        return FOLLOWERS == this || KV_FOLLOWERS == this || RUNNER_FOLLOWERS == this ? 2 : 1;
    }

    /** Returns the site of a node. */
    String siteOf(final int nodeId)
    {
        return hasFollowers() && nodeId > SimWorld.GAMMA && !hasRunner() ? "remote" : "";
    }

    /** Returns the default mix of a seed. FILES is excluded because it is slow, and others to keep existing seeds stable. */
    static Mix of(final long seed)
    {
        return CLUSTERS.get((int)Math.floorMod(seed, (long)CLUSTERS.size()));
    }
}
