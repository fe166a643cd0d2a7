package io.belay.crash;

import java.util.List;
import java.util.Locale;
import java.util.Random;

/**
 * The configuration of one pair of machines.
 *
 * @param driver    where the media drivers run.
 * @param isSplit   whether each node initially owns one market; otherwise one node owns both.
 * @param traders   number of trading processes per market.
 * @param rate      appends per second of each trading process.
 * @param disk      file system of the nodes' volumes, or null to use the run's directory directly.
 * @param isWired   whether each machine has its own network namespace.
 * @param writeMode write mode of the journals.
 * @param survivor  what a node does when it loses its peer.
 */
record Layout(
    Driver driver, boolean isSplit, int traders, int rate, Volume.Kind disk, boolean isWired, String writeMode,
    PeerLossPolicy survivor)
{
    /** Names of the markets. */
    static final List<String> MARKETS = List.of("CRASH-01", "CRASH-02");

    private static final List<Driver> DEFAULT_DRIVERS = List.of(Driver.SHARED, Driver.OWN, Driver.OWN);
    private static final List<Driver> DRIVERS = List.of(
        Driver.OWN, Driver.OWN, Driver.LENT, Driver.SHARED, Driver.OWN, Driver.EMBEDDED, Driver.OWN, Driver.LINKS,
        Driver.SHARED, Driver.OWN);
    /** STOP, the default, is chosen more often than the others. */
    private static final List<PeerLossPolicy> SURVIVORS =
        List.of(PeerLossPolicy.DEGRADE, PeerLossPolicy.HEIR, PeerLossPolicy.ARBITER, PeerLossPolicy.STOP, PeerLossPolicy.STOP);
    /** A burst of 20 ms has at least six appends. */
    private static final int RATE_MIN = 300;
    private static final int RATE_MAX = 1_000;
    /** Used for few pairs, because restarting killed processes needs CPU time. */
    private static final int BUSY_RATE_MAX = 3_000;

    /** What a node does when it loses its peer. */
    enum PeerLossPolicy
    {
        /** Stops; a standby waits for an operator to promote it. */
        STOP,
        /** The owner continues at W=1 without its standby. */
        DEGRADE,
        /** The standby takes over and continues at W=1. */
        HEIR,
        /** Either node continues at W=1 if a coordinator grants the permit. */
        ARBITER
    }

    /** Where a media driver runs. */
    enum Driver
    {
        /** Embedded in the node; the owner, the journal and the driver each have a thread. */
        EMBEDDED,
        /** Embedded in the node and invoked by the single thread that also runs the owner and the journal. */
        LENT,
        /** A separate process on each machine, with the node's default thread layout. */
        OWN,
        /** A separate process on each machine that also carries the links between nodes, so the node has no private driver. */
        LINKS,
        /** One process shared by both nodes, on a single machine. */
        SHARED;

        boolean isProcessPerMachine()
        {
            return OWN == this || LINKS == this;
        }

        boolean isInNode()
        {
            return EMBEDDED == this || LENT == this;
        }
    }

    /** Chooses a layout. Successive pairs rotate through the driver modes. A shared driver excludes network namespaces. */
    static Layout choose(final CrashEnvironment bench, final int number, final Random random)
    {
        final boolean isDefaults = bench.settings().isDefaults();
        final List<Driver> drivers = isDefaults ? DEFAULT_DRIVERS : DRIVERS;
        final Driver driver = drivers.get(number % drivers.size());
        final Volume.Kind kind = random.nextBoolean() || !Volume.Kind.XFS.exists() ? Volume.Kind.EXT4 : Volume.Kind.XFS;

        return new Layout(
            driver,
            random.nextBoolean(),
            0 == random.nextInt(4) ? 2 : 1,
            0 == random.nextInt(4) ? random.nextInt(RATE_MAX, BUSY_RATE_MAX) : random.nextInt(RATE_MIN, RATE_MAX),
            null == bench.whyNot(FaultKind.Need.VOLUMES) ? kind : null,
            null != bench.namespaces() && Driver.SHARED != driver,
            !isDefaults && !bench.settings().isReusing() && 0 == random.nextInt(5) ? "QUEUE" : "DIRECT",
            SURVIVORS.get(random.nextInt(SURVIVORS.size())));
    }

    /** Returns the index of the machine that initially owns a market. See {@link Pair#owner} for the current owner. */
    int firstOwner(final int market)
    {
        return isSplit ? market : 0;
    }

    /** Returns whether this layout meets a requirement. Requirements that do not depend on the layout are always met. */
    boolean has(final FaultKind.Need need)
    {
        return switch (need)
        {
            case NAMESPACES -> isWired;
            case DRIVER -> !driver.isInNode();
            case COORDINATOR -> PeerLossPolicy.ARBITER == survivor;
            case VOLUMES, LIBRARY, NFT, WHOLE_JOURNAL, LIVING, CALM -> true;
        };
    }

    @Override
    public String toString()
    {
        return ("driver " + driver + ", " + (isSplit ? "each node owns one market" : "one node owns both markets") + ", " +
            traders + "x" +
            rate +
            "/s, " + (null == disk ? "plain" : disk) + " " + writeMode + (isWired ? ", namespaces" : ", loopback") +
            ", " + survivor)
            .toLowerCase(Locale.ROOT);
    }
}
