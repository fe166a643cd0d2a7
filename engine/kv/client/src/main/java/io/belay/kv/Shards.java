package io.belay.kv;

import io.belay.kv.wire.Holding;
import io.belay.kv.wire.RangeTable;
import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.ReadMode;
import io.belay.sbe.kv.ReadSubject;
import io.belay.support.api.PublicApi;
import io.belay.wire.MarketId;

import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Inspects and changes the shards of a store. Obtain it from {@link BelayStore#shards}. A shard is named by its market.
 * <pre>{@code
 * Shards shards = store.shards();
 * ShardPlan plan = shards.planner().split("limit/m".getBytes(UTF_8), null);
 * shards.execute(plan, (map) -> System.out.println(map.copiedKeys() + " keys copied"));
 * }</pre>
 * <p>
 * All methods block, and throw {@link StoreException} if the shards that they need do not respond within
 * {@link BelayStore.Context#timeoutNs}. Thread-safe.
 */
@PublicApi
public final class Shards
{
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(20);

    private final Connection connection;

    Shards(final Connection connection)
    {
        this.connection = connection;
    }

    /**
     * Reads the current shard map.
     *
     * @return the map. For a store that was never split it has one range.
     */
    public ShardMap map()
    {
        return connection.withLock(() -> !isUpgraded() ? ShardMap.original(connection.first.market()) :
            ShardQueries.map(connection, ReadMode.CURRENT));
    }

    /**
     * Returns whether the store is sharded, as far as this client knows. Blocks only while another thread uses the store.
     *
     * @return true if a range has ever moved, or the store has a partition rule.
     */
    public boolean isSharded()
    {
        return connection.withLock(connection.router::isSharded);
    }

    private boolean isUpgraded()
    {
        if (!connection.isUpgraded())
        {
            new ReplicaSurvey(connection, connection.first).status();
        }

        return connection.isUpgraded();
    }

    /**
     * Asks the store's process at each node which markets the store has.
     *
     * @return a new map from the name of each node that has responded to its {@code belay.kv.NAME.markets}.
     */
    public Map<String, List<String>> marketsByNode()
    {
        return connection.withLock(() ->
        {
            final ReplicaSurvey survey = new ReplicaSurvey(connection, connection.first);
            survey.status();

            return survey.marketsByNode();
        });
    }

    /**
     * Requests the statistics of the replicas of all markets, including spare ones, and the shard map. This suits monitoring: it
     * appends nothing, and does not fail if shards are down. Replicas that do not respond delay it by about one second in all,
     * and later calls by 0.2 s.
     *
     * @return the responses.
     */
    public StoreSurvey survey()
    {
        return connection.withLock(() -> StoreSurveyor.survey(connection));
    }

    /**
     * Requests the status, gauges and counters of the replicas of one shard. Nodes that do not store the shard are left out.
     *
     * @param shard the market of the shard.
     * @return a new map like that of {@link BelayStore#statistics}; empty for a market that was never used.
     * @throws IllegalArgumentException if the name is not valid for a market.
     */
    public Map<String, ReplicaStatistics> statistics(final String shard)
    {
        return connection.withLock(() -> new ReplicaSurvey(connection, connectionOf(shard)).statistics());
    }

    private ShardConnection connectionOf(final String market)
    {
        if (!MarketId.isName(market))
        {
            throw new IllegalArgumentException("'" + market + "' is not a valid market name");
        }

        return connection.router.shard(connection.router.nameOf(market));
    }

    /**
     * Returns whether a shard stores keys that it does not serve, as far as its replica has applied the log. They count in its
     * statistics.
     *
     * @param shard the market of the shard.
     * @return true while a range is being copied to the shard, and until the shard has deleted a range that has moved away.
     * @throws IllegalArgumentException if the name is not valid for a market.
     */
    public boolean storesMovedKeys(final String shard)
    {
        return connection.withLock(() ->
        {
            final RangeTable table = !isUpgraded() ? RangeTable.ORIGINAL : RangeTable.decode(
                ShardQueries.inspect(connection, connectionOf(shard), ReadSubject.RANGES, ReadMode.APPLIED).record());

            return null == table || table.holdings().values().stream()
                .anyMatch((holding) -> !holding.isHeld() && Holding.Status.ELSEWHERE != holding.status());
        });
    }

    /**
     * Lists the transactions that hold locks in one shard, as far as its replica has applied the log.
     *
     * @param shard the market of the shard.
     * @return one entry for each transaction, the oldest first.
     * @throws IllegalArgumentException if the name is not valid for a market.
     */
    public List<StoreLock> locks(final String shard)
    {
        return connection.withLock(() -> !isUpgraded() ? List.<StoreLock>of() : LockResolution.locksIn(connection.router, shard,
            ShardQueries.inspect(connection, connectionOf(shard), ReadSubject.LOCKS, ReadMode.APPLIED)));
    }

    /**
     * Collects the load that the replicas of all shards have sampled. A shard that does not respond within a few seconds is
     * reported as unknown, unless it is the first shard, which has the map.
     *
     * @param minutes the number of minutes, from 1 to 60. The last one is the current minute, by this machine's clock.
     * @return the load by key range and minute.
     * @throws IllegalArgumentException if the number is out of range.
     */
    public KeyHeat heat(final int minutes)
    {
        KeyHeat.checkMinutes(minutes);

        return connection.withLock(() -> new HeatSurvey(connection, minutes, System.currentTimeMillis()).run(
            isUpgraded() ? ShardQueries.map(connection, ReadMode.APPLIED) : ShardMap.original(connection.first.market())));
    }

    /**
     * Finishes the transaction of a lock now, as the lock resolver does after a second: aborts it unless it has committed, and
     * releases its locks in the lock's shard. This is always safe.
     *
     * @param lock a lock from {@link #locks}.
     * @return a response whose result is {@link Result#DONE}, with the commit timestamp, if the transaction has committed, and
     *         {@link Result#ABORTED} if it never will.
     * @throws IllegalArgumentException if the lock is not from that method.
     */
    public Answer resolve(final StoreLock lock)
    {
        if (null == lock.id)
        {
            throw new IllegalArgumentException("only a lock that was listed can be resolved");
        }

        return connection.withLock(() ->
        {
            final LockResolution resolution = new LockResolution(connection.router, lock);
            if (!connection.await(resolution::poll, connection.timeoutNs()) || null == resolution.outcome())
            {
                throw connection.failures.notWritable(resolution.awaitedShard());
            }

            return resolution.outcome();
        });
    }

    /**
     * Compares the shard map with what every market of the store records, and changes nothing. Run this after markets have lost
     * frames, through {@code belay rebuild} or {@code --accept-loss}. It cannot detect lost writes as such, nor a transaction
     * that only some of its shards have lost.
     *
     * @return the findings, ordered by their kinds; empty if the shards are consistent. If one of them
     *         {@linkplain ShardFinding.Kind#preventsCheck prevents the check}, there may be further problems.
     */
    public List<ShardFinding> check()
    {
        return connection.withLock(this::isUpgraded) ? ShardCheck.run(connection).findings() : List.of();
    }

    /**
     * Repairs what {@link #check} finds, so that each range has one holder: the shard with its newest copy. Does nothing while a
     * finding prevents the check. It is safe to interrupt a repair, and to run it again.
     *
     * @param onRepaired   receives each finding once it is repaired. {@link ShardFinding#loss} says which writes may be lost.
     * @param onDiscarding receives the keys that were written to an outdated copy of a range, before that copy is deleted. It
     *                     must store them, because they exist nowhere else. If it throws, the copy stays, but accepts no writes.
     * @return the findings that remain; empty if the shards are consistent.
     * @throws StoreException if a shard rejects a step or becomes unavailable. The earlier steps stay in effect.
     */
    public List<ShardFinding> repair(final Consumer<ShardFinding> onRepaired, final Consumer<List<Item>> onDiscarding)
    {
        return connection.withLock(this::isUpgraded) ? new ShardRepair(connection, onRepaired, onDiscarding).run() : List.of();
    }

    /**
     * Reads what is needed to plan a change: the map, the markets and the connected clients. Needs format 4.
     *
     * @return a planner for the current map.
     * @throws StoreException with {@link Result#CONFLICT} if another change is in progress, or the nodes list different markets.
     */
    public ShardPlanner planner()
    {
        return connection.withLock(() ->
        {
            connection.requireUpgraded("changing the shards");
            final ReplicaSurvey survey = new ReplicaSurvey(connection, connection.first);
            final long releasedClients = countReleasedClients(survey);
            final Map<String, List<String>> markets = survey.marketsByNode();
            if (markets.values().stream().distinct().count() != 1)
            {
                throw markets.isEmpty() ? connection.failures.noStore(connection.first) : new StoreException(Result.CONFLICT,
                    "nothing was changed, because belay.kv." + connection.store() + ".markets differs between the nodes: " +
                    markets + ". Give all nodes the same list, and restart 'belay kv serve' where it has changed");
            }

            return new ShardPlanner(
                connection.store(), this::readKeys, requireIdle(map()), markets.values().iterator().next(), releasedClients);
        });
    }

    private void readKeys(final Range range, final Consumer<byte[]> handler)
    {
        new View(connection, ReadMode.CURRENT, 0, View.Purpose.SINGLE_CALL).scan(range.keysOnly(), (item) ->
        {
            handler.accept(item.key());
            return true;
        });
    }

    /** Asks until every replica that is ready has reported the number, because unknown must not pass for none. */
    private long countReleasedClients(final ReplicaSurvey survey)
    {
        final long startNs = connection.nanoTime();
        do
        {
            final List<OptionalLong> counts = survey.statistics().values().stream()
                .filter((replica) -> null != replica && replica.status().isReady() && isCurrentVersion(replica))
                .map((replica) -> replica.get(Statistic.RELEASED_CLIENTS)).toList();
            if (!counts.isEmpty() && counts.stream().allMatch(OptionalLong::isPresent))
            {
                return counts.stream().mapToLong(OptionalLong::getAsLong).max().orElseThrow();
            }

            connection.sleep(POLL_NS);
        }
        while (connection.nanoTime() - startNs < connection.timeoutNs());

        throw connection.failures.noStore(connection.first);
    }

    private static boolean isCurrentVersion(final ReplicaStatistics replica)
    {
        return replica.get(Statistic.NEWEST_FORMAT).orElse(0) >= StoreFormat.DEFAULT;
    }

    static ShardMap requireIdle(final ShardMap map)
    {
        if (map.isChanging())
        {
            throw new StoreException(Result.CONFLICT, "nothing was changed, because " + (map.pendingMoves().isEmpty() ?
                "the partition rules are being changed" : "the store is moving " + map.pendingMoves().get(0)) +
                ". Only one change runs at a time: wait until 'belay kv shards' no longer shows it");
        }

        return map;
    }

    /**
     * Carries out a plan, and blocks until it has ended. The store's own processes do the work, so it continues if this client
     * exits. Reads and writes continue, except that the writes to a range pause briefly when it changes hands.
     *
     * @param plan     the plan.
     * @param progress receives each new version of the map meanwhile, on the calling thread.
     * @return the map afterwards.
     * @throws StoreException with {@link Result#CONFLICT} if the map has changed since the plan was made, or clients of version
     *         0.2 were connected and the plan is not {@linkplain ShardPlan#confirmed confirmed}; with {@link Result#UNKNOWN} if
     *         the plan has made no progress within the timeout and may still complete; or with the cause for which a move was
     *         cancelled, such as {@link Result#FULL}. Earlier moves of the plan stay in effect.
     */
    public ShardMap execute(final ShardPlan plan, final Consumer<ShardMap> progress)
    {
        if (plan.releasedClients() > 0 && plan.isFirstChange() && !plan.isConfirmed)
        {
            throw new StoreException(Result.CONFLICT, "nothing was changed, because " + plan.releasedClients() + " clients of " +
                "version 0.2 are connected, which cannot use a sharded store. Upgrade them, or confirm the change");
        }

        final ShardMap current = requireIdle(map());
        if (!current.shardsByRange.equals(plan.basis.shardsByRange) || !current.rules().equals(plan.basis.rules()))
        {
            throw new StoreException(Result.CONFLICT, "nothing was changed, because the shards have changed since the plan was " +
                "made. Make it again");
        }

        plan.moves().stream().flatMap((move) -> Stream.of(move.source(), move.destination())).distinct()
            .forEach(this::requireReachable);
        final long requestId = connection.session() + current.version();
        final ShardMap request =
            current.with(new ShardOperation(requestId, plan.moves(), plan.ruleChange, ShardOperation.Progress.NONE));
        final Answer answer =
            connection.call(connection.first, (commands) -> commands.addFrame(ControlFrames.replaceMap(request)));
        if (!answer.isDone() && Result.CONFLICT != answer.result())
        {
            throw connection.toException(answer);
        }

        return awaitOutcome(requestId, request.version(), progress);
    }

    private void requireReachable(final String market)
    {
        connection.withLock(() ->
        {
            final ShardConnection shard = connection.router.shard(connection.router.nameOf(market));
            connection.requestStatus(List.of(shard));
            if (!connection.await((nowNs) -> shard.replicas.isServedOrEmpty(), shard))
            {
                throw new StoreException(Result.NO_STORE, "nothing was changed: " +
                    connection.failures.noStore(shard).getMessage());
            }

            return shard;
        });
    }

    /** A CONFLICT may be the response to a repeated append, so only the map shows whether the request was accepted. */
    private ShardMap awaitOutcome(final long requestId, final long requestVersion, final Consumer<ShardMap> progress)
    {
        long version = requestVersion - 1;
        long changedNs = connection.nanoTime();
        while (true)
        {
            final ShardMap map = readWhileWaiting();
            final ShardOperation.Outcome outcome =
                map.outcomes.stream().filter((each) -> requestId == each.requestId()).findFirst().orElse(null);
            if (null != outcome && Result.DONE == outcome.result())
            {
                return map;
            }

            // After a failover, the map may come from a replica that has not applied the request yet.
            if (map.version() >= requestVersion &&
                (null != outcome || !map.isChanging() || requestId != map.operation.requestId()))
            {
                throw null != outcome ? new StoreException(outcome.result(), outcome.message()) : new StoreException(
                    Result.CONFLICT, "nothing was changed, because another change of the shards was requested at the same time");
            }

            if (map.version() > version)
            {
                version = map.version();
                changedNs = connection.nanoTime();
                progress.accept(map);
            }
            else if (connection.nanoTime() - changedNs >= connection.timeoutNs())
            {
                throw inDoubt("it has made no progress" + FailureMessages.within(connection.timeoutNs()), null);
            }

            connection.sleep(POLL_NS);
        }
    }

    private ShardMap readWhileWaiting()
    {
        try
        {
            return connection.withLock(() ->
            {
                // The replica of a former owner would keep responding with the map that it had.
                connection.first.replicas.probeIfDue(connection.nanoTime());
                return ShardQueries.map(connection, ReadMode.APPLIED);
            });
        }
        catch (final StoreException ex)
        {
            throw inDoubt(ex.getMessage(), ex);
        }
    }

    private static StoreException inDoubt(final String reason, final Throwable cause)
    {
        return new StoreException(Result.UNKNOWN, "the change of the shards has not ended: " + reason + ". It completes or is " +
            "cancelled automatically once its shards are available: check 'belay kv shards'", null, cause);
    }
}
