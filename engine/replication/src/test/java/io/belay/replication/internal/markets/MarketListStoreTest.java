package io.belay.replication.internal.markets;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.belay.journal.internal.markets.MarketList;
import io.belay.journal.internal.markets.MarketRecord;
import io.belay.replication.internal.tasks.AgentTasks;
import io.belay.replication.internal.tasks.TaskQueue;
import io.belay.wire.MarketId;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Changes that arrive while the control thread starts the markets of a large creation. */
class MarketListStoreTest
{
    private static final List<MarketRecord> CREATED = Stream.of("A", "B", "C").map((name) -> MarketRecord.created(name, 1, 2))
        .toList();

    private final List<String> steps = new ArrayList<>();
    private final AgentTasks tasks = new AgentTasks();
    private final MarketListStore store = new MarketListStore(new MarketList(), new RecordingHost(), tasks, new NoMarkets());

    @BeforeEach
    void completeSetup()
    {
        tasks.completeSetup();
    }

    @ParameterizedTest
    @EnumSource(names = {"CLOSED", "DELETED"})
    void shouldNotOpenAMarketThatALaterChangeHasEnded(final MarketRecord.State state)
    {
        store.submitCreated(CREATED, (error) -> { });
        store.submit(List.of(MarketRecord.advanced(MarketId.of("C"), "C", state, 0)), (error) -> { });
        runAllTasks();

        assertEquals(List.of("store 3", "A OPEN", "store 1", "C " + state, "B OPEN"), steps);
    }

    @Test
    void shouldMergeTheStandbysChangesBeforeAllCreatedMarketsHaveStarted()
    {
        store.submitCreated(CREATED, (error) -> steps.add("created " + error));
        store.submit(CREATED, (error) -> steps.add("merged " + error));
        runAllTasks();

        assertEquals(List.of("merged null", "created null"), steps.subList(4, steps.size()));
    }

    @Test
    void shouldLetAReloadWaitUntilAllCreatedMarketsHaveStarted()
    {
        store.submitCreated(CREATED, (error) -> { });
        store.executeAfterStarts(() -> steps.add("reload"));
        runAllTasks();

        assertEquals(List.of("store 3", "A OPEN", "B OPEN", "C OPEN", "reload"), steps);
    }

    /** An acknowledgement tells the owner that this node runs the markets. */
    @Test
    void shouldApplyAnotherNodesRecordsBeforeItAcknowledgesThemToAThirdNode()
    {
        store.submit(CREATED, (error) -> steps.add("first " + error));
        store.submit(CREATED, (error) -> steps.add("second " + error));
        runAllTasks();

        assertEquals(List.of("store 3", "A OPEN", "B OPEN", "C OPEN", "first null", "second null"), steps);
    }

    @Test
    void shouldEndACreationWithoutNewMarkets()
    {
        store.submitCreated(List.of(), (error) -> steps.add("created " + error));
        runAllTasks();

        assertEquals(List.of("created null"), steps);
    }

    private void runAllTasks()
    {
        for (final TaskQueue queue : List.of(tasks.control(), tasks.journal(), tasks.snapshots(), tasks.owner()))
        {
            int count = 1;
            while (count > 0)
            {
                count = queue.poll();
            }
        }
    }

    private final class RecordingHost implements MarketHost
    {
        @Override
        public void store(final List<MarketRecord> records)
        {
            steps.add("store " + records.size());
        }

        @Override
        public void apply(final List<MarketRecord> records)
        {
            records.forEach((each) -> steps.add(each.name() + " " + each.state()));
        }

        @Override
        public int freeCount()
        {
            return 0;
        }

        @Override
        public String describeUse(final Map<Long, Long> lastTxids, final boolean isOwner)
        {
            return null;
        }
    }

    private static final class NoMarkets implements OwnerDirectory
    {
        @Override
        public ListedMarket market(final long marketId)
        {
            return null;
        }

        @Override
        public List<ListedMarket> markets()
        {
            return List.of();
        }

        @Override
        public String nodeName(final int nodeId)
        {
            return "";
        }

        @Override
        public boolean isReachable(final int nodeId)
        {
            return false;
        }

        @Override
        public boolean hasMarketList(final int nodeId)
        {
            return false;
        }

        @Override
        public boolean send(final int nodeId, final DirectBuffer buffer, final int length)
        {
            return false;
        }

        @Override
        public void report(final String text)
        {
            throw new AssertionError(text);
        }
    }
}
