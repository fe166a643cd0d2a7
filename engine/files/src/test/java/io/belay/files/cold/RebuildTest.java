package io.belay.files.cold;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.belay.files.segment.ObjectName;
import io.belay.support.internal.log.Loggers;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A rebuild beside a writer that still runs. The command's other cases are in the node's {@code RebuildCommandTest}. */
class RebuildTest extends ColdRig
{
    private final MarketHistoryFixture node = MarketHistoryFixture.of(60);
    private final List<String> log = new ArrayList<>();

    @TempDir
    private Path directory;

    private RebuildPlan planAll() throws IOException
    {
        return new RebuildPlan(store, new RebuildPlan.Request(
            List.of(), List.of(), List.of(MarketHistoryFixture.MARKET), (market) -> ALL, (market) -> HistoryChoice.NONE), false);
    }

    private Rebuild.Rebuilt run(final RebuildPlan plan) throws IOException
    {
        return new Rebuild(plan, new RebuildDirectory(directory), null, Loggers.to(log::add), (count) -> { }).run()
            .get(MarketHistoryFixture.MARKET);
    }

    @Test
    void shouldFailIfTheEndIsDeletedAfterPlanningAndResumeOnceItIsBack() throws IOException
    {
        node.put(store, 1, 32);
        final ObjectName end = node.put(store, 33, 60);
        final RebuildPlan plan = planAll();
        store.delete(end.toString());

        assertTrue(assertThrows(IOException.class, () -> run(plan)).getMessage().contains("while it was needed"));
        assertFalse(Files.exists(directory.resolve(Rebuild.JOURNAL)));

        node.put(store, 33, 60);
        assertEquals(58, run(planAll()).lastTxid());
        assertEquals(List.of("resuming the rebuild in " + directory + " after 32 entries"), log);
    }

    @Test
    void shouldFollowPartialSegmentMergedAfterPlanning() throws IOException
    {
        node.put(store, 1, 32);
        final ObjectName rest = node.put(store, 33, 40);
        final RebuildPlan plan = planAll();
        node.put(store, 33, 60);
        store.delete(rest.toString());

        assertEquals(58, run(plan).lastTxid());
    }

    @Test
    void shouldContinueAtASnapshotIfRetentionDeletesEntriesAfterPlanning() throws IOException
    {
        write(node);
        final RebuildPlan plan = planAll();
        write(node.store(40));
        write(node.store(50));

        assertEquals(new Rebuild.Rebuilt(58, node.history.lastHlc(), 48, true), run(plan));
        assertEquals(38, plan.markets().get(MarketHistoryFixture.MARKET).plan().txidBefore());
    }

    @Test
    void shouldPredictEndForEveryRecoveryTarget() throws IOException
    {
        node.put(store, 1, 10);
        node.put(store, 4, 25);
        node.put(store, 19, 60);

        for (int txid = 1; txid <= 58; txid++)
        {
            assertEquals(txid + 2, plan(new RebuildGoal(txid, RebuildGoal.ALL, false)).last().position());
        }
    }
}
