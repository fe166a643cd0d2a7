package io.belay.simulator;

import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The kinds of step in a simulation run: work, the passing of time, appends, operator commands and faults. Each seed gives them
 * different weights, so some runs have no crashes and others little else.
 */
enum Act
{
    /** A few duty cycles of one node. */
    WORK(120, true, SimActs::work),
    APPENDS(60, true, SimActs::append),
    APPENDS_AGAIN(15, true, SimActs::appendAgain),
    /** A few milliseconds pass without work. */
    MOMENT(30, true, SimActs::moment),
    /** A few heartbeat intervals pass. */
    BEATS(15, true, SimActs::beats),
    /** A duty cycle of every agent. */
    ROUND(6, true, SimActs::round),
    /** Up to two replica timeouts pass. */
    TIMEOUT(2, true, SimActs::timeout),
    /** All machines are suspended for many minutes. */
    ABSENCE(1, true, SimActs::sleep),
    DEATH_OR_START(8, false, SimActs::killOrStart),
    DEATH_OF_ALL(8, false, SimActs::killAll),
    PAUSE(8, false, SimActs::pause),
    SLOW_SYNC(10, false, SimActs::slowSync),
    HOLD(50, false, (acts) -> acts.network().togglePause()),
    LOSE_MESSAGES(40, false, (acts) -> acts.network().loseTail()),
    RESET_CONNECTION(15, false, (acts) -> acts.network().endLane()),
    DAMAGE_MESSAGE(30, false, (acts) -> acts.network().damage()),
    REPEAT_MESSAGE(30, false, (acts) -> acts.network().repeat()),
    PARTITION(8, false, (acts) -> acts.network().partition()),
    BACK_PRESSURE(25, false, (acts) -> acts.network().block()),
    FULL_DISK(12, false, SimActs::fill),
    FAILED_SYNC(2, false, SimActs::failSync),
    CLOCK_JUMP(25, false, SimActs::jumpClock),
    STOPPED_CLOCK(6, false, SimActs::stopClock),
    CLIENT_ENDS(10, false, SimActs::disturbClient),
    REPLACED_STANDBY_DISK(8, false, SimActs::replaceStandbyDisk),
    DAMAGED_DISK(6, true, (acts) -> acts.disks().damage()),
    LOST_DISK(6, true, SimActs::loseDisk),
    OPERATOR(14, true, SimActs::command),
    PLANNED_STOP(16, true, SimActs::leave, Mix::stopsNodes),
    GROUP_ELECTION(20, false, (acts) -> acts.coordinators().elect(), Mix::isArbitrated),
    GROUP_PAUSE(40, false, (acts) -> acts.coordinators().pause(), Mix::isArbitrated),
    GROUP_CUT_OFF(6, false, SimActs::cutOffFromGroup, Mix::isArbitrated),
    /** Without these, both nodes of a market would rarely compete to run at W=1. */
    MORE_PARTITIONS(40, false, (acts) -> acts.network().partition(), Mix::isArbitrated),
    SNAPSHOT(60, true, SimActs::storeSnapshots, Mix::storesSnapshots),
    RETENTION(60, true, SimActs::retire, Mix::storesSnapshots),
    DISTURBED_SNAPSHOT(60, false, (acts) -> acts.network().disturbSnapshots(), Mix::storesSnapshots),
    TRADE(90, true, SimActs::trade, Mix::hasTraders),
    DISTURBED_TRADER(10, false, SimActs::disturbTrader, Mix::hasTraders),
    /** Without this, a node would rarely crash between its early acknowledgement and its fsync. */
    DEATH_WHILE_HOLDING(30, true, SimActs::killHolders, Mix::asksForHeld),
    TORN_BATCH(20, false, SimActs::tearBatch, Mix.BATCHES::equals),
    OVERLAPPING_BATCH(30, true, SimActs::overlapBatch, Mix.BATCHES::equals),
    SPLIT_BATCH(6, false, SimActs::splitBatch, Mix.BATCHES::equals),
    CLOCK_DRIFT(10, false, SimActs::driftClock, Mix::disturbsLeases),
    LEASE_SETTING(6, false, SimActs::configureLeases, Mix::disturbsLeases),
    /** Without this, a node would rarely take over while the previous owner's lease is still valid. */
    SUDDEN_PROMOTION(6, true, SimActs::promoteSuddenly, (mix) -> mix.hasLeases() || mix.hasRunner()),
    ENTRIES(60, true, (acts) -> acts.files().append(), Mix.FILES::equals),
    SYNC(40, true, (acts) -> acts.files().sync(), Mix.FILES::equals),
    HOUSEKEEPING(30, true, (acts) -> acts.files().runHousekeeping(), Mix.FILES::equals),
    POWER_CUT(8, true, (acts) -> acts.files().cut(), Mix.FILES::equals),
    POWER_CUT_IN_A_FORCE(12, true, (acts) -> acts.files().cutAtForce(), Mix.FILES::equals),
    REFUSED_FORCE(4, false, (acts) -> acts.files().refuseForce(), Mix.FILES::equals),
    FULL_FILES(6, false, (acts) -> acts.files().fill(), Mix.FILES::equals),
    BIT_FLIP(10, false, (acts) -> acts.files().flipBit(), Mix.FILES::equals),
    RESTART_IN_ORDER(4, false, (acts) -> acts.files().restart(), Mix.FILES::equals),
    TICKS(60, true, (acts) -> acts.leaders().pass(50_000_000), Mix.LEADERS::equals),
    LEADER_TIMEOUT(4, true, (acts) -> acts.leaders().pass(700_000_000), Mix.LEADERS::equals),
    DECISION(60, true, (acts) -> acts.leaders().decide(), Mix.LEADERS::equals),
    QUESTION(60, true, (acts) -> acts.leaders().ask(), Mix.LEADERS::equals),
    CUT_MEMBER(6, false, (acts) -> acts.leaders().cutOrJoin(), Mix.LEADERS::equals),
    PAUSED_MEMBER(3, false, (acts) -> acts.leaders().pause(), Mix.LEADERS::equals),
    MEMBER_DEATH(3, false, (acts) -> acts.leaders().kill(), Mix.LEADERS::equals),
    LEADER_STEPS_DOWN(4, false, (acts) -> acts.leaders().stepDown(), Mix.LEADERS::equals),
    COLD_WORK(100, true, (acts) -> acts.cold().work(), Mix.COLD::equals),
    COLD_DEATH(6, false, (acts) -> acts.cold().kill(), Mix.COLD::equals),
    DISTURBED_STORE(10, true, (acts) -> acts.cold().disturb(), Mix.COLD::equals),
    BACKUP_WORK(400, true, (acts) -> acts.backup().work(), Mix.BACKUPS::equals),
    DISTURBED_BACKUP(15, true, (acts) -> acts.backup().disturb(), Mix.BACKUPS::equals),
    REBUILD(4, true, (acts) -> acts.cold().checkKept(), Mix.COLD::equals),
    PULL_WORK(300, true, (acts) -> acts.pulls().work(), Mix.PULLS::equals),
    ANNOUNCEMENT(10, true, (acts) -> acts.pulls().announce(), Mix.PULLS::equals),
    PULLER_DEATH(6, false, (acts) -> acts.pulls().killOrStart(), Mix.PULLS::equals),
    DISTURBED_PULL(30, true, (acts) -> acts.pulls().disturb(), Mix.PULLS::equals),
    STORE_WORK(60, true, (acts) -> acts.store().work(), Mix::hasStore),
    STORE_USE(120, true, (acts) -> acts.store().use(), Mix::hasStore),
    STORE_COMMIT(12, true, (acts) -> acts.store().commit(), Mix::hasStore),
    /** Without this, a replica would rarely be behind its leased position when a read arrives. */
    STORE_LAG(6, true, (acts) -> acts.store().lag(), Mix::hasStore),
    COPY_DEATH_OR_START(8, true, (acts) -> acts.store().killOrStart(), Mix::hasStore),
    DISTURBED_STORE_USE(30, false, (acts) -> acts.store().disturb(), Mix::hasStore),
    SHARD_USE(200, true, (acts) -> acts.shardedStore().use(), Mix::hasShards),
    SHARD_CHANGE(15, true, (acts) -> acts.shardedStore().changeShards(), Mix::hasShards),
    /** The next process that appends a certain frame dies, stalls or loses the frame. */
    SHARD_TRAP(50, true, (acts) -> acts.shardedStore().setAnyTrap(), Mix::hasShards),
    DISTURBED_SHARD_REPLICA(30, false, (acts) -> acts.shardedStore().disturbReplica(), Mix::hasShards),
    DISTURBED_SHARD_PROCESS(30, false, (acts) -> acts.shardedStore().disturbProcess(), Mix::hasShards),
    /** Without these two, all shards would rarely be available for as long as a move takes. */
    REPAIR(12, true, SimActs::repair, Mix::hasShards),
    SHARD_REPLICA_START(12, true, (acts) -> acts.shardedStore().startReplicas(), Mix::hasShards),

    RUNNER_USE(200, true, (acts) -> acts.runner().use(), Mix::hasRunner),
    DISTURBED_RUNNER_REPLICA(50, true, (acts) -> acts.runner().disturbReplica(), Mix::hasRunner),
    DISTURBED_GATEWAY(60, true, (acts) -> acts.runner().disturbGateway(), Mix::hasRunner),
    DISTURBED_GATEWAY_STREAM(100, false, (acts) -> acts.runner().disturbStreams(), Mix::hasRunner),
    LATE_RUNNER_FRAMES(100, true, (acts) -> acts.runner().deliverLate(), Mix::hasRunner),

    /** Without this, a gateway would rarely start while a deposed primary still responds. */
    DEPOSED_PRIMARY(4, true, SimActs::deposePrimary, Mix::hasRunner),
    RUNNER_REPAIR(10, true, SimActs::repairWithRunner, Mix::hasRunner),

    UNREADABLE_ENTRIES(20, true, (acts) -> acts.damage().damage(), Mix.REPAIRS::equals),
    SCRUB(40, true, (acts) -> acts.damage().scrub(), Mix.REPAIRS::equals),
    WRONG_REPAIR_ENTRY(40, true, (acts) -> acts.damage().offerWrongEntries(), Mix.REPAIRS::equals),
    DISTURBED_REPAIR(40, false, (acts) -> acts.network().disturbRepairs(), Mix.REPAIRS::equals),
    /** Without this, the nodes would rarely have many frames in common. */
    HEALED_NODES(8, true, SimActs::repair, Mix.REPAIRS::equals),
    WRONG_CLOCK(20, true, SimActs::setClockFarOff, Mix::comparesClocks),
    FOLLOWER_WORK(120, true, SimActs::feedFollowers, Mix::hasFollowers),
    DISTURBED_FOLLOWER(40, false, (acts) -> acts.network().disturbFollowers(), Mix::hasFollowers),
    /** Without this, a follower would rarely be current when a replica fails. */
    HEALED_FOLLOWERS(8, true, SimActs::repair, Mix::hasFollowers),
    /** One thread of one node polls its task queue. */
    MARKET_TASKS(80, true, (acts) -> acts.markets().pollQueue(), Mix::changesMarkets),
    MARKET_COMMAND(50, true, (acts) -> acts.markets().command(), Mix::changesMarkets),
    DISTURBED_MARKET_CHANGE(20, true, (acts) -> acts.markets().disturbHost(), Mix::changesMarkets),
    DISTURBED_PEERS(40, false, (acts) -> acts.network().disturbPeers(), Mix::changesMarkets),
    EDITED_DEFAULTS(6, false, (acts) -> acts.markets().editDefaults(), Mix::changesMarkets),
    NAMED_READER(10, false, (acts) -> acts.markets().moveReader(), Mix::changesMarkets),
    EMPTIED_NODE(12, false, (acts) -> acts.markets().replaceDisk(), Mix::changesMarkets),
    /** Without this, most commands would be refused because a replica is down. */
    RECOVERY(12, true, SimActs::recover, Mix::changesMarkets);

    @SuppressWarnings("ImmutableEnumChecker") // A stateless reference to a method of SimActs.
    final Consumer<SimActs> run;
    private final int weightMax;
    private final boolean isAlways;
    /** Selects the mixes that include this act. */
    @SuppressWarnings("ImmutableEnumChecker") // A stateless reference to a method of Mix.
    private final Predicate<Mix> onlyMixes;

    Act(final int weightMax, final boolean isAlways, final Consumer<SimActs> run)
    {
        this(weightMax, isAlways, run, Mix::hasNodes);
    }

    Act(final int weightMax, final boolean isAlways, final Consumer<SimActs> run, final Predicate<Mix> onlyMixes)
    {
        this.weightMax = weightMax;
        this.isAlways = isAlways;
        this.run = run;
        this.onlyMixes = onlyMixes;
    }

    /**
     * Returns whether a mix includes this act. Other acts draw no random numbers, so adding an act leaves other mixes unchanged.
     */
    boolean isKnownIn(final Mix mix)
    {
        return onlyMixes.test(mix);
    }

    private boolean isIn(final Mix mix)
    {
        return switch (this)
        {
            case REPLACED_STANDBY_DISK -> Mix.ONE_WAY == mix;
            case DAMAGED_DISK -> Mix.DAMAGED_DISKS == mix || mix.storesSnapshots();
            case LOST_DISK -> mix.destroysDisks();
            case OPERATOR -> mix.isOperated();
            default -> true;
        };
    }

    /**
     * Draws the weight of this act for one run. Acts that represent normal operation have a fixed weight.
     *
     * @param faultIntensity factor by which this run has more faults than the calmest runs.
     */
    int weight(final Mix mix, final SimRandom random, final int faultIntensity)
    {
        final boolean isWanted = random.nextBoolean() || isAlways;
        final int randomWeight = 1 + random.nextInt(weightMax);
        final boolean isRarer =
            mix.storesSnapshots() || mix.hasShards() || mix.hasRunner() ||
            (mix.hasStore() && (!isAlways || SUDDEN_PROMOTION == this));
        final int share = isRarer ? (randomWeight + 3) / 4 : randomWeight;

        return !isIn(mix) || !isWanted ? 0 : isNormalOperation() ? weightMax : share * faultIntensity;
    }

    private boolean isNormalOperation()
    {
        return switch (this)
        {
            case WORK, APPENDS, APPENDS_AGAIN, MOMENT, BEATS, ROUND, TIMEOUT, ABSENCE, COLD_WORK, PULL_WORK,
                BACKUP_WORK, FOLLOWER_WORK, MARKET_TASKS, MARKET_COMMAND, RECOVERY -> true;
            case STORE_WORK, STORE_USE, SHARD_USE, SHARD_CHANGE, REPAIR, SHARD_REPLICA_START, RUNNER_USE, RUNNER_REPAIR -> true;
            default -> false;
        };
    }
}
