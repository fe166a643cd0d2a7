package io.belay.node;

import io.belay.wire.Epoch;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Readers of a row see one published version, whatever the writer does. */
@Timeout(value = 120, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class MarketTableTest
{
    private static final List<MarketField> FIELDS =
        Stream.of(MarketField.values()).filter((field) -> MarketTable.DERIVED != field.code).toList();
    private static final int FIRST_ROW = 64;
    private static final int SHADOWS_OFFSET = 28;
    private static final int VERSIONS_TO_SEE = 2_000;

    @TempDir
    private Path directory;
    private MarketTable table;
    private MarketTable.Row row;

    @BeforeEach
    void create()
    {
        table = MarketTable.create(directory.toString(), 1, 7, List.of("BTC-USD"), Map.of(1, "alpha", 2, "beta"));
        row = table.add(1, "BTC-USD");
    }

    private void setAll(final long value)
    {
        FIELDS.forEach((field) -> row.set(field, value));
    }

    private List<NodeStatus.Market> read(final boolean isReport)
    {
        if (!isReport)
        {
            return MarketTable.read(directory.toString(), 1, 7).markets();
        }

        final ExpandableArrayBuffer report = new ExpandableArrayBuffer();
        final int length = table.copyTo(report, 4);

        return MarketTable.decode(Arrays.copyOfRange(report.byteArray(), 4, 4 + length)).markets();
    }

    private long readVersion(final boolean isReport)
    {
        final NodeStatus.Market market = read(isReport).get(0);
        assertEquals(Set.of(market.txid()), Set.copyOf(market.values().values()));

        return market.txid();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNeverMixTwoUpdates(final boolean isReport) throws InterruptedException
    {
        row.publish();
        final Thread writer = new Thread(() ->
        {
            for (long version = 100; !Thread.interrupted(); version++)
            {
                setAll(version);
                row.publish();
                if (0 == version % 64)
                {
                    LockSupport.parkNanos(1); // Lets the reader run on a single CPU too.
                }
            }
        });
        writer.start();
        try
        {
            final Set<Long> seen = new HashSet<>();
            while (seen.size() < VERSIONS_TO_SEE)
            {
                seen.add(readVersion(isReport));
            }
        }
        finally
        {
            writer.interrupt();
            writer.join();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldReadACompleteRowWhereverTheWriterDied(final boolean isReport)
    {
        setAll(100);
        assertEquals(List.of(), read(isReport));
        row.publish();
        for (final MarketField field : FIELDS)
        {
            row.set(field, 101);
            assertEquals(100, readVersion(isReport));
        }

        final UnsafeBuffer file =
            new UnsafeBuffer(IoUtil.mapExistingFile(directory.resolve("belay-node-1.markets").toFile(), "table"));
        for (int i = 0; i < FIELDS.size(); i++) // The steps of publish(), one by one.
        {
            file.putLong(file.getInt(SHADOWS_OFFSET) + i * Long.BYTES, 101);
            assertEquals(100, readVersion(isReport));
        }
        file.getAndAddLong(file.capacity() - Long.BYTES, 1);
        for (int i = 0; i < FIELDS.size(); i++)
        {
            assertEquals(101, readVersion(isReport));
            file.putLong(FIRST_ROW + i * Long.BYTES, 101);
        }
    }

    /** A report has the layout of a released node's table. */
    @ParameterizedTest
    @CsvSource({
        "1, 3, 1, 0, ESTABLISHING", "1, 3, 1, 1, ESTABLISHING", "2, 2, 1, 0, OPENED", "2, 2, 2, 1, OPENED",
        "1, 3, 1, 2, LIVE", "2, 2, 1, 2, FOLLOWING"})
    void shouldNotReportAContradictoryRowOfAReleasedNodeAsHealthy(
        final int role, final int state, final int owner, final int standby, final String expected)
    {
        row.set(MarketField.ROLE, role);
        row.set(MarketField.STATE, state);
        row.set(MarketField.EPOCH, Epoch.next(Epoch.NONE, 1));
        row.set(MarketField.W, 2);
        row.set(MarketField.OWNER_NODE, owner);
        row.set(MarketField.STANDBY_NODE, standby);
        row.publish();
        assertEquals(expected, read(true).get(0).state());
    }

    @Test
    void shouldRefuseARowBeyondTheCapacityUntilOneIsRemoved()
    {
        assertThrows(IllegalStateException.class, () -> table.add(2, "ETH-USD"));
        table.remove(row);
        row.publish();
        assertEquals(List.of(), read(false));
        assertTrue(MarketTable.read(directory.toString(), 1, 7).exists());

        table.add(2, "E".repeat(64)).publish();
        setAll(100);
        row.publish();
        assertEquals(0, readVersion(false));
        assertEquals("E".repeat(64), read(true).get(0).name());
    }

    @Test
    void shouldKeepPublishingIfANewFileCannotBeWritten() throws IOException
    {
        Files.createDirectories(directory.resolve("belay-node-1.markets.next/obstacle"));
        assertThrows(NodeRefusedException.class, () -> table.setNodes(Map.of(1, "alpha"), Map.of()));
        setAll(100);
        row.publish();
        assertEquals(100, readVersion(false));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldShowFollowersOnAddedNodes(final boolean isReport)
    {
        setAll(100);
        row.publish();
        table.setNodes(Map.of(1, "a", 2, "b", 3, "c", 4, "d"), Map.of(4, "far"));
        assertEquals(100, readVersion(isReport));

        List.of(2, 3, 4).forEach((id) -> row.addFollower(id, MarketFollower.State.FOLLOWING, 0, 0, 0, 0));
        row.publish();
        assertEquals(List.of("b", "c", "dfar"),
            read(isReport).get(0).followers().stream().map((each) -> each.name() + each.site()).toList());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNeitherMixNorLoseRowsWhileOthersAreAddedAndRemoved(final boolean isReport)
    {
        table = MarketTable.create(directory.toString(), 1, 7, 100_000, Map.of(1, "alpha"), Map.of());
        final File file = directory.resolve("belay-node-1.markets").toFile();
        final long emptyLength = file.length();
        row = table.add(1, "A");
        row.publish();
        final CompletableFuture<Void> churn = CompletableFuture.runAsync(this::churn);
        long last = 0;
        while (!churn.isDone())
        {
            row.set(MarketField.TXID, last + 1);
            row.publish();
            final List<NodeStatus.Market> markets = read(isReport);
            assertEquals("A", markets.get(0).name());
            assertTrue(markets.get(0).txid() >= last);
            last = markets.get(0).txid();
            markets.stream().skip(1).forEach((market) -> assertEquals("M" + market.txid(), market.name()));
        }
        churn.join();

        assertEquals(emptyLength, file.length());
        assertTrue(emptyLength < 16 << 10);
    }

    private void churn()
    {
        final Deque<MarketTable.Row> added = new ArrayDeque<>();
        for (int id = 2; id < 10_000; id++)
        {
            added.add(table.add(id, "M" + id));
            added.getLast().set(MarketField.TXID, id);
            added.getLast().publish();
            if (added.size() > 40)
            {
                table.remove(added.remove());
            }
        }
        added.forEach(table::remove);
        table.compact();
    }
}
