package io.belay.kv.serve;

import static io.belay.kv.state.TestCommand.putting;
import static io.belay.sbe.kv.RangeStep.ACQUIRE;
import static io.belay.sbe.kv.RangeStep.BEGIN;
import static io.belay.sbe.kv.RangeStep.DISCARD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.kv.serve.TestClient.Routing;
import io.belay.kv.state.MemoryStore;
import io.belay.kv.state.TestCommand;
import io.belay.kv.state.TestShardFrames;
import io.belay.kv.state.TestShardFrames.Row;
import io.belay.kv.wire.Holding;
import io.belay.kv.wire.RangeTable;
import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.KvCode;
import io.belay.sbe.kv.RangeStep;
import io.belay.sbe.kv.ReadKind;
import io.belay.sbe.kv.ReadMode;
import io.belay.sbe.kv.ReadSubject;
import io.belay.sbe.kv.ResultCode;
import io.belay.sbe.kv.UpkeepKind;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Tests the history of the range from "m" on, which leaves a shard and returns to it. */
class ReturnedRangeTest
{
    private TestReplica replica = new TestReplica();
    private TestClient client = replica.connectRouting();
    private long transfer;

    private long step(final RangeStep step)
    {
        return replica.apply(TestShardFrames.step(step, transfer, "m", "", replica.state.clock()));
    }

    private Holding holding()
    {
        return replica.store.routing().table().holdings().value(1);
    }

    /** Returns a timestamp at which the other shard has held the range. */
    private long leave()
    {
        replica.release(++transfer, "m", "");
        replica.passMs(1);

        return replica.put("a", "elsewhere");
    }

    private void begin()
    {
        transfer++;
        for (int i = 0; i < 10 && Holding.Status.INCOMING != holding().status(); i++)
        {
            step(BEGIN);
        }
    }

    private long comeBack(final Row... rows)
    {
        begin();
        replica.apply(TestShardFrames.imports(transfer, 1, rows));

        return step(ACQUIRE);
    }

    private void read(final ReadKind kind, final String from, final String to, final long at)
    {
        client.send(TestPage.read(kind, from, to).mode(ReadMode.AT).timestamp(at), Routing.KEYS);
    }

    private String items(final ReadKind kind, final String from, final String to, final long at)
    {
        read(kind, from, to, at);
        final TestPage page = client.takePage();

        return KvCode.DONE == page.code() ? page.items().toString() : page.code().name();
    }

    private String changesAfter(final long timestamp)
    {
        final List<Object> changes = new ArrayList<>();
        TestPage page = new TestPage(KvCode.DONE, timestamp, List.of(), "");
        while (KvCode.DONE == page.code() && (page.timestamp() < replica.state.clock() || !page.resume().isEmpty()))
        {
            client.send(TestPage.watch("m", "", page.timestamp(), page.resume()).waitMs(0), Routing.KEYS);
            page = client.takePage();
            changes.addAll(page.items());
        }

        return KvCode.DONE == page.code() ? changes.toString() : page.code().name();
    }

    private RangeTable table()
    {
        client.send(TestPage.read(ReadKind.SCAN, "", ""), Routing.of(ReadSubject.RANGES));

        return RangeTable.decode(TestShardFrames.key(client.takePage().items().get(0).getValue()));
    }

    @Test
    void shouldReadAndWatchEveryHoldingOfTheRange()
    {
        final long first = replica.apply(putting("m", "1").put("n", "1").put("o", "1"));
        IntStream.range(0, 20).forEach((i) -> replica.put("b", "")); // Makes a watch skip.
        final long second = replica.apply(putting("m", "2").delete("o"));
        final long away = leave();
        final long back = comeBack(new Row("m", "2", second), new Row("p", "new", away));
        final long third = replica.put("m", "3");
        final long awayAgain = leave();
        comeBack(new Row("m", "3", third));
        final long fourth = replica.put("m", "4");

        assertEquals("[m=1, n=1, o=1]", items(ReadKind.SCAN, "m", "", first));
        assertEquals("[n=1, m=2]", items(ReadKind.REVERSE_SCAN, "m", "", second));
        assertEquals("[n=1]", items(ReadKind.REVERSE_SCAN, "n", "o", first));
        assertEquals("[n=1]", items(ReadKind.SCAN, "n", "o", first));
        assertEquals("[o=]", items(ReadKind.NEWEST, "o", "", second));
        assertEquals("[]", items(ReadKind.GET, "p", "", second));
        assertEquals("[m=2, p=new]", items(ReadKind.SCAN, "m", "", back));
        assertEquals("[m=3]", items(ReadKind.GET, "m", "", third));
        assertEquals("[m=4]", items(ReadKind.SCAN, "m", "", fourth));
        assertEquals("[m=1, n=1, o=1, m=2, o=, m=3, m=4]", changesAfter(first - 1));
        assertEquals(replica.store.routing().table(), table());
        for (final long elsewhere : List.of(away, awayAgain))
        {
            read(ReadKind.GET, "m", "", elsewhere);
            assertEquals(ResultCode.WRONG_SHARD, client.takeRefusal().code());
            assertTrue(holding().at(elsewhere).isBeforeAcquisition(elsewhere));
        }

        read(ReadKind.SCAN, "", "", first);
        assertEquals(ResultCode.WRONG_SHARD, client.takeRefusal().code());
    }

    @Test
    void shouldNotServeAPartlyArchivedRangeAndKeepItIfTheMoveIsCancelled()
    {
        final TestCommand command = new TestCommand();
        IntStream.range(1_000, 3_500).forEach((i) -> command.put("m" + i, "1"));
        final long written = replica.apply(command);
        leave();
        transfer++;
        step(BEGIN);
        assertTrue(holding().isArchiving());

        read(ReadKind.GET, "m3499", "", written);
        client.send(TestPage.watch("m2500", "m2501", written - 1, ""), Routing.KEYS);
        assertEquals(List.of(), client.takePages());
        replica.run(3_000); // The mover has died, and the replica completes the step.
        assertEquals(List.of(List.of("m3499"), List.of("m2500")), client.takePages().stream().map(TestPage::keys).toList());

        begin();
        replica.apply(TestShardFrames.imports(transfer, 1, new Row("m1000", "discarded", written + 5)));
        step(DISCARD);
        replica.run(3_000);
        assertEquals(Holding.Status.ELSEWHERE, holding().status());
        assertEquals("[m1000=1]", items(ReadKind.GET, "m1000", "", written));
    }

    @Test
    void shouldReturnInSpiteOfAPinAndCompactTheArchiveAfterIt()
    {
        final long written = replica.put("m", "1");
        replica.apply(TestCommand.pin(1, written, 60_000));
        leave();
        comeBack();
        replica.apply(TestCommand.upkeep(UpkeepKind.COMPACT, Long.MAX_VALUE));
        assertEquals("[m=1]", items(ReadKind.GET, "m", "", written));

        replica.apply(TestCommand.pin(1, written, 0));
        replica.apply(TestCommand.upkeep(UpkeepKind.COMPACT, Long.MAX_VALUE));
        assertEquals("COMPACTED", items(ReadKind.GET, "m", "", written));
        assertEquals("COMPACTED", changesAfter(written - 1));
        leave();
        comeBack();
        assertEquals(1, holding().earlierHoldings().size());
    }

    @Test
    void shouldForgetTheOldestOfTooManyHoldings()
    {
        final long written = replica.put("m", "1");
        for (int i = 0; i <= Holding.EARLIER_MAX; i++)
        {
            assertEquals("[m=1]", items(ReadKind.GET, "m", "", written));
            leave();
            comeBack();
        }

        assertEquals("COMPACTED", items(ReadKind.GET, "m", "", written));
        assertEquals("COMPACTED", changesAfter(written - 1));
    }

    private void assertHistoryEndsAtTheReturn()
    {
        final long written = replica.put("m", "1");
        leave();
        final long released = holding().until();
        comeBack(new Row("m", "1", written));
        replica.put("m", "2");

        assertEquals("COMPACTED", items(ReadKind.GET, "m", "", written));
        assertEquals("COMPACTED", changesAfter(written - 1));
        assertEquals("[m=2]", changesAfter(released));
        assertFalse(table().hasEarlierHoldings());
    }

    @Test
    void shouldHideEarlierHoldingsFromAClientThatCannotFollowThem()
    {
        client = replica.connect(1L << 62);

        assertHistoryEndsAtTheReturn();
    }

    @Test
    void shouldDeleteTheHistoryInFormat4()
    {
        replica = new TestReplica(new MemoryStore(), 64 << 20, StoreFormat.DEFAULT);
        client = replica.connectRouting();

        assertHistoryEndsAtTheReturn();
    }
}
