package io.belay.crash;

import java.util.List;
import java.util.Locale;
import java.util.Random;

/**
 * How one pair of machines is set up.
 *
 * @param driver    where media drivers run.
 * @param isSplit   whether each node owns one market at first, rather than one node both.
 * @param traders   trading processes of a market.
 * @param rate      appends a second of each.
 * @param disk      file system of the nodes, or null for that of the run's directory.
 * @param isWired   whether each machine has a network namespace.
 * @param writeMode of the journals.
 * @param survivor  what a node does that finds itself alone.
 */
record Layout(
    Driver driver, boolean isSplit, int traders, int rate, Volume.Kind disk, boolean isWired, String writeMode,
    Survivor survivor)
{
    /** Names of the markets. */
    static final List<String> MARKETS = List.of("CRASH-01", "CRASH-02");

    private static final List<Driver> DEFAULT_DRIVERS = List.of(Driver.SHARED, Driver.OWN, Driver.OWN);
    private static final List<Driver> DRIVERS = List.of(
        Driver.OWN, Driver.OWN, Driver.LENT, Driver.SHARED, Driver.OWN, Driver.EMBEDDED, Driver.OWN, Driver.LINKS,
        Driver.SHARED, Driver.OWN);
    /** More often what most do. */
    private static final List<Survivor> SURVIVORS =
        List.of(Survivor.DEGRADE, Survivor.HEIR, Survivor.ARBITER, Survivor.STOP, Survivor.STOP);
    /** A burst of 20 ms has at least six appends. */
    private static final int RATE_MIN = 300;
    private static final int RATE_MAX = 1_000;
    /** Few pairs are so busy: the processor is needed to start what was killed. */
    private static final int BUSY_RATE_MAX = 3_000;

    /** What a node does that finds itself alone. */
    enum Survivor
    {
        /** Waits, the standby for an operator. */
        STOP,
        /** Goes on as the owner without a standby. */
        DEGRADE,
        /** Goes on as the standby without an owner. */
        HEIR,
        /** Goes on as the owner or as the standby, when a coordinator lets it. */
        ARBITER
    }

    /** Where a media driver runs. */
    enum Driver
    {
        /** In its node, where owner, journal and driver have a thread each. */
        EMBEDDED,
        /** In its node, on the one thread of owner and journal. */
        LENT,
        /** A process of its own on each machine, and the node's default layout. */
        OWN,
        /** A process on each machine that also carries the links: the node has no private driver. */
        LINKS,
        /** One process for both nodes, on one machine. */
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

    /** Pairs take turns with their drivers; a driver that both share needs one network for both. */
    static Layout choose(final Workbench bench, final int number, final Random random)
    {
        final boolean isDefaults = bench.settings().isDefaults();
        final List<Driver> drivers = isDefaults ? DEFAULT_DRIVERS : DRIVERS;
        final Driver driver = drivers.get(number % drivers.size());
        final Volume.Kind kind = random.nextBoolean() || !Volume.Kind.XFS.isThere() ? Volume.Kind.EXT4 : Volume.Kind.XFS;

        return new Layout(
            driver,
            random.nextBoolean(),
            0 == random.nextInt(4) ? 2 : 1,
            0 == random.nextInt(4) ? random.nextInt(RATE_MAX, BUSY_RATE_MAX) : random.nextInt(RATE_MIN, RATE_MAX),
            null == bench.whyNot(FaultKind.Need.VOLUMES) ? kind : null,
            null != bench.namespaces() && Driver.SHARED != driver,
            !isDefaults && 0 == random.nextInt(5) ? "QUEUE" : "DIRECT",
            SURVIVORS.get(random.nextInt(SURVIVORS.size())));
    }

    /** Index of the machine whose node owns a market at first. Operators change that: {@link Pair#owner} knows. */
    int firstOwner(final int market)
    {
        return isSplit ? market : 0;
    }

    /** Whether what a fault needs is there, as far as that depends on the layout. */
    boolean has(final FaultKind.Need need)
    {
        return switch (need)
        {
            case NAMESPACES -> isWired;
            case DRIVER -> !driver.isInNode();
            case COORDINATOR -> Survivor.ARBITER == survivor;
            case VOLUMES, LIBRARY, NFT, LIVING, CALM -> true;
        };
    }

    @Override
    public String toString()
    {
        return ("driver " + driver + ", " + (isSplit ? "each owns one" : "one owns both") + ", " + traders + "x" + rate +
            "/s, " + (null == disk ? "plain" : disk) + " " + writeMode + (isWired ? ", namespaces" : ", loopback") +
            ", " + survivor)
            .toLowerCase(Locale.ROOT);
    }
}
