package io.belay.simulator;

import java.util.List;
import java.util.stream.Stream;

/**
 * Who owns what in a simulated world, which decides what may go wrong there.
 */
enum Mix
{
    /** Each node owns markets; what a disk has forced stays. */
    TWO_WAY(2),
    /** One node owns all, so that the other's disk may be replaced at any time. */
    ONE_WAY(2),
    /** Each node owns markets, none of them alone, so that either disk may be damaged while the other is whole. */
    DAMAGED_DISKS(2),
    /** Operators promote, hand over and let owners go on alone; what a disk has forced stays. */
    CHANGES(2),
    /** The same with a third node, to which standbys are assigned. */
    THREE_NODES(3),
    /** Of three nodes one at a time loses its disk; operators promote another one by force. */
    LOST_DISKS(3),
    /** Clients store snapshots, retention deletes behind them, and a disk that was replaced is filled from them. */
    SNAPSHOTS(2),
    /** As CHANGES, with trading processes that have the client of production. */
    TRADERS(2),
    /** As CHANGES, and standbys go on by themselves when their owner is silent. */
    HEIRS(2),
    /** As HEIRS, and nodes are told to stop, and started again. */
    RESTARTS(2),
    /** As HEIRS, and of both nodes of a market either may go on alone, when a group lets it. */
    ARBITER(2),
    /** The same with a third node, which takes the place of a standby or an owner that is gone. */
    SPARES(3),
    /** No nodes, but the journal of production on files that lose power. */
    FILES(0),
    /** No nodes, but members of a group that elect their leader, and those who ask them. */
    LEADERS(0),
    /** As RESTARTS, with trading processes of both kinds that are told when both nodes hold an append. */
    HELD(2),
    /** The same where a group lets either node go on alone. */
    HELD_ARBITER(2),
    /** As CHANGES, with writers of a cold tier; in the end a loss is accepted, and the site is lost and rebuilt. */
    COLD(2),
    /** No nodes, but machines that pull announced files from each other. */
    PULLS(0),
    /** As RESTARTS, with a key-value store on one market: a copy beside each node, and clients. */
    KV(2),
    /**
     * As HELD, with bursts of appends, clients that batch them, and batches that are torn, overlap or are split by a failover.
     */
    BATCHES(2),
    /** As SNAPSHOTS, with a cold tier that has snapshots and retention, loses objects, and reports recovery points. */
    BACKUPS(2);

    private static final List<Mix> CLUSTERS = Stream.of(values())
        .filter((mix) -> mix.hasNodes() && TRADERS != mix && COLD != mix && BACKUPS != mix && !mix.failsOver()).toList();

    final int nodeCount;

    Mix(final int nodeCount)
    {
        this.nodeCount = nodeCount;
    }

    boolean hasNodes()
    {
        return nodeCount > 0;
    }

    /** Whether operators change who keeps a market. */
    boolean isOperated()
    {
        return CHANGES == this || TRADERS == this || failsOver() || THREE_NODES == this || LOST_DISKS == this || COLD == this;
    }

    /** Whether standbys go on by themselves. */
    boolean failsOver()
    {
        return HEIRS == this || stopsNodes() || isArbitrated();
    }

    /** Whether a group decides which node of a market goes on alone. */
    boolean isArbitrated()
    {
        return ARBITER == this || SPARES == this || HELD_ARBITER == this;
    }

    /** Whether a disk may lose what it had forced. */
    boolean losesDisks()
    {
        return ONE_WAY == this || DAMAGED_DISKS == this || LOST_DISKS == this || storesSnapshots();
    }

    boolean asksForHeld()
    {
        return HELD == this || HELD_ARBITER == this || BATCHES == this;
    }

    boolean stopsNodes()
    {
        return RESTARTS == this || asksForHeld() || KV == this;
    }

    /** Whether there are trading processes with the client of production. */
    boolean hasTraders()
    {
        return TRADERS == this || asksForHeld();
    }

    /** The worlds of ARBITER stay what they were: some planted faults show in one of thousands. Two other mixes have a group. */
    boolean renewsQuietCeilings()
    {
        return ARBITER != this;
    }

    boolean storesSnapshots()
    {
        return SNAPSHOTS == this || BACKUPS == this;
    }

    /** The mix of a seed, when none is asked for. Files take their time; the others came later, and seeds stay what they were. */
    static Mix of(final long seed)
    {
        return CLUSTERS.get((int)Math.floorMod(seed, (long)CLUSTERS.size()));
    }
}
