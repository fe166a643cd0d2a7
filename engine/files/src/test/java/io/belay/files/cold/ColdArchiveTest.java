package io.belay.files.cold;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;

import io.belay.fanout.Archive;
import io.belay.fanout.ReadPosition;
import io.belay.files.store.SegmentStore;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ColdArchiveTest extends ColdRig
{
    private final MarketHistoryFixture node = MarketHistoryFixture.of(40);
    private int openClientCount;

    /** Returns a view of the store whose closing is counted. */
    private SegmentStore newClient()
    {
        openClientCount++;

        return (SegmentStore)Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[]{SegmentStore.class},
            (proxy, method, arguments) ->
            {
                try
                {
                    return "close".equals(method.getName()) ? --openClientCount : method.invoke(store, arguments);
                }
                catch (final InvocationTargetException ex)
                {
                    throw ex.getCause();
                }
            });
    }

    @AfterEach
    void checkThatEachClientIsClosed()
    {
        assertEquals(0, openClientCount);
    }

    private List<DirectBuffer> read(final ReadPosition from) throws IOException
    {
        final List<DirectBuffer> read = new ArrayList<>();
        try (Archive.Entries entries = new ColdArchive(this::newClient).open(MarketHistoryFixture.MARKET, from))
        {
            for (DirectBuffer entry = entries.next(); null != entry; entry = entries.next())
            {
                read.add(MarketHistoryFixture.copyOf(entry, 0, entry.capacity()));
            }
        }

        return read;
    }

    private ReadPosition at(final long position)
    {
        return new ReadPosition(node.history.lastEpoch(), position, position - 2);
    }

    @Test
    void shouldReturnNothingForUnknownMarketOrPastEnd() throws IOException
    {
        assertEquals(List.of(), read(ReadPosition.BEGINNING));
        write(node);
        assertEquals(List.of(), read(at(40)));
        assertEquals(List.of(), read(new ReadPosition(0, 0, 38)));
    }

    @Test
    void shouldStopAtGapAndStartAfterLastGap() throws IOException
    {
        node.put(store, 1, 16);
        node.put(store, 33, 40);

        assertEquals(node.entries(10, 16), read(at(10)));
        assertEquals(node.entries(33, 40), read(at(16)), "its reader sees that some are missing");
        assertEquals(node.entries(33, 40), read(ReadPosition.BEGINNING));
    }

    @Test
    void shouldStartAtLastReadEntryOrAtSegmentContainingTxid() throws IOException
    {
        write(node);

        for (int position = 3; position < 40; position++)
        {
            assertEquals(node.entries(position, 40), read(at(position)));
            assertEquals(node.entries(position / 16 * 16 + 1, 40), read(new ReadPosition(0, 0, position - 2)));
        }
    }

    @Test
    void shouldReturnOnlyLiveHistory() throws IOException
    {
        final MarketHistoryFixture live = node.upTo(20).force().to(30);
        write(node);
        write(live);

        assertEquals(live.entries(1, 30), read(ReadPosition.BEGINNING));
        assertEquals(live.entries(25, 30), read(at(25)), "a reader of the other history sees the difference");
    }
}
