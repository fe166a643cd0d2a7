package io.belay.replication.internal.markets;

import io.belay.journal.internal.markets.MarketList;
import io.belay.journal.internal.markets.MarketRecord;
import io.belay.replication.internal.tasks.AgentTasks;
import org.agrona.collections.Long2LongHashMap;

import java.io.IOException;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Stores changes to the market list on the control thread, and has the agents apply them. It numbers the changes within this
 * process, so that another node can confirm many with one number. The list never has a record that is not fsynced.
 */
final class MarketListStore
{
    private final MarketList list;
    private final MarketHost host;
    private final AgentTasks tasks;
    private final OwnerDirectory directory;
    private final ChangeOrder order = new ChangeOrder();
    private final Long2LongHashMap countsByMarket = new Long2LongHashMap(0);
    private volatile Version version;
    /** The number of creations whose markets have not all started. Only the control thread uses it. */
    private int startingCount;

    /** A number of changes, and the digest of the list after them. */
    record Version(int changeCount, long digest)
    {
    }

    MarketListStore(final MarketList list, final MarketHost host, final AgentTasks tasks, final OwnerDirectory directory)
    {
        this.list = list;
        this.host = host;
        this.tasks = tasks;
        this.directory = directory;
        // The tombstones come last, so that an emptied standby need not wait for them.
        final BitSet numbered = new BitSet();
        for (final MarketRecord market : list.markets())
        {
            number(market.marketId());
            numbered.set(list.indexOf(market.marketId()));
        }
        IntStream.range(0, list.size()).filter((index) -> !numbered.get(index)).forEach(order::add);
        version = new Version(order.count(), list.digest());
    }

    private void number(final long marketId)
    {
        order.add(list.indexOf(marketId));
        if (list.isDeleted(marketId))
        {
            countsByMarket.remove(marketId);
        }
        else
        {
            countsByMarket.put(marketId, order.count());
        }
    }

    Version version()
    {
        return version;
    }

    MarketList list()
    {
        return list;
    }

    /** Returns how many changes a node must confirm to have this market's record; 0 if there is no record. */
    synchronized long changeCountOf(final long marketId)
    {
        return list.isDeleted(marketId) ? order.count() : countsByMarket.get(marketId);
    }

    /** Returns the current records of the markets that some changes were about. */
    synchronized List<MarketRecord> changes(final int from, final int to)
    {
        return IntStream.range(from, to).mapToObj((i) -> list.getAt(order.indexOf(i))).toList();
    }

    /**
     * Merges records into the list.
     *
     * @param onEnd called on the owner agent's thread, with null once these and all earlier changes are in effect, or else with
     *              the reason why they could not be stored.
     */
    void submit(final List<MarketRecord> records, final Consumer<String> onEnd)
    {
        storeThen(records, onEnd, (changed) ->
        {
            if (!changed.isEmpty())
            {
                host.apply(changed);
            }
            finish(changed, onEnd);
        });
    }

    /**
     * Like {@link #submit}, for the markets that this node creates. Each starts in a task of its own, which later changes may
     * overtake. The standby's confirmations are such changes: if they had to wait, all first epochs would begin at once.
     */
    void submitCreated(final List<MarketRecord> records, final Consumer<String> onEnd)
    {
        storeThen(records, onEnd, (changed) ->
        {
            startingCount++;
            startFrom(0, changed, onEnd);
        });
    }

    /** Runs a task on the control thread, at a time when no created market waits for its start. */
    void executeAfterStarts(final Runnable task)
    {
        tasks.control().execute(() ->
        {
            if (0 == startingCount)
            {
                task.run();
            }
            else
            {
                executeAfterStarts(task);
            }
        });
    }

    private void startFrom(final int index, final List<MarketRecord> changed, final Consumer<String> onEnd)
    {
        if (index < changed.size() && isStillCurrent(changed.get(index)))
        {
            host.apply(List.of(changed.get(index)));
        }

        if (index + 1 < changed.size())
        {
            tasks.control().execute(() -> startFrom(index + 1, changed, onEnd));
        }
        else
        {
            startingCount--;
            finish(changed, onEnd);
        }
    }

    /** A change that has closed or deleted the market has also applied its own record. */
    private boolean isStillCurrent(final MarketRecord stored)
    {
        return stored.state() == list.get(stored.marketId()).state();
    }

    private void finish(final List<MarketRecord> changed, final Consumer<String> onEnd)
    {
        tasks.afterEarlierChanges(() ->
        {
            changed.forEach(this::closeIfNeeded);
            onEnd.accept(null);
        });
    }

    private void storeThen(
        final List<MarketRecord> records, final Consumer<String> onEnd, final Consumer<List<MarketRecord>> onStored)
    {
        tasks.control().execute(() ->
        {
            try
            {
                onStored.accept(store(records));
            }
            catch (final IOException ex)
            {
                tasks.owner().execute(() -> onEnd.accept("the market list cannot be stored; check the node's disk: " + ex));
            }
        });
    }

    private List<MarketRecord> store(final List<MarketRecord> records) throws IOException
    {
        final Map<Long, MarketRecord> byId = new LinkedHashMap<>();
        records.forEach((each) -> byId.merge(each.marketId(), each, MarketRecord::merge));
        final List<MarketRecord> changed = byId.values().stream().map(list::preview).filter(Objects::nonNull).toList();
        if (!changed.isEmpty())
        {
            host.store(changed);
            changed.forEach(this::merge);
            publishVersion();
            tasks.owner().execute(() -> { }); // Wakes the agent, so that other nodes store the change while this one applies it.
        }

        return changed;
    }

    private synchronized void merge(final MarketRecord changed)
    {
        list.merge(changed);
        number(changed.marketId());
    }

    private synchronized void publishVersion()
    {
        version = new Version(order.count(), list.digest());
    }

    private void closeIfNeeded(final MarketRecord changed)
    {
        final ListedMarket market = directory.market(changed.marketId());
        if (null != market && !changed.isOpen())
        {
            market.close();
        }

        if (changed.isConflicting())
        {
            directory.report("market " + changed.name() + ": " + MarketCommands.CONFLICT);
        }
    }
}
