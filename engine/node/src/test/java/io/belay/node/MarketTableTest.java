package io.belay.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

import io.belay.wire.Epoch;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Readers of a row see one published version, whatever the writer does. */
@Timeout(value = 120, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class MarketTableTest
{
    private static final List<MarketField> FIELDS =
        Stream.of(MarketField.values()).filter((field) -> MarketTable.DERIVED != field.code).toList();
    private static final int FIRST_ROW = 64;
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
        file.getAndAddLong(file.capacity() - Long.BYTES, 1); // The steps of publish(), one by one.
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
}
