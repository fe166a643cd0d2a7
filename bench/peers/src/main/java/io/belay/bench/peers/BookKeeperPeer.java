package io.belay.bench.peers;

import java.nio.file.Path;
import java.util.Map;

import io.belay.bench.load.ChildSpec;
import io.belay.bench.load.CompletionListener;
import io.belay.bench.load.LoadException;
import io.belay.bench.load.Target;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import org.agrona.CloseHelper;
import org.apache.bookkeeper.client.AsyncCallback;
import org.apache.bookkeeper.client.BKException;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.client.LedgerHandle;
import org.apache.bookkeeper.conf.ClientConfiguration;

/**
 * Apache BookKeeper with two bookies and one ledger written to both. A response arrives once both have fsynced the entry to their
 * journals.
 * <p>
 * BookKeeper runs the callbacks of a ledger on one of its own threads, in entry order. The only state that needs to be published
 * to the load thread is therefore the number of completed entries.
 */
public final class BookKeeperPeer
    implements Target, AsyncCallback.AddCallback
{
    private static final String VERSION = "4.18.2";
    private static final int ENTRY_BYTES_MAX = 1 << 20;
    private static final int ADD_TIMEOUT_S = 30;
    private static final int NO_THROTTLE = 0;
    private static final byte[] PASSWORD = {};

    private final Map<String, String> settings;
    private final int entryBytes;
    private final CompletionListener listener;
    private LocalBookies bookies;
    private BookKeeper client;
    private LedgerHandle ledger;
    private long reported;

    private String failure;
    private long failedFrom = Long.MAX_VALUE;
    /** Number of completed entries. Written last and read first, so it publishes the failure fields above. */
    private volatile long completed;

    /** Starts the bookies, connects the client, and creates the ledger. */
    BookKeeperPeer(final ChildSpec spec, final CompletionListener listener)
    {
        this.listener = listener;
        entryBytes = spec.bytesUpTo(ENTRY_BYTES_MAX);
        settings = settings(entryBytes);
        try
        {
            start(Path.of(spec.data()));
        }
        catch (final InterruptedException ex)
        {
            Thread.currentThread().interrupt();
            close();
            throw new LoadException("interrupted while BookKeeper was starting", ex);
        }
        catch (final Exception ex)
        {
            close();
            throw new LoadException("BookKeeper failed to start: " + ex, ex);
        }
    }

    private static Map<String, String> settings(final int entryBytes)
    {
        final Map<String, String> settings = PeersMain.commonSettings("Apache BookKeeper " + VERSION);
        settings.put("bookies", LocalBookies.COUNT + ", in one JVM with ZooKeeper and the client");
        settings.put("ledger", "ensemble 2, write quorum 2, ack quorum 2, digest CRC32C, entries of " + entryBytes + " bytes");
        settings.put("journal", "journalSyncData=true, journalAdaptiveGroupWrites=true, journalMaxGroupWaitMSec=" +
            LocalBookies.GROUP_WAIT_MS + ", journalFlushWhenQueueEmpty=true");
        settings.put("storage", "SortedLedgerStorage");
        settings.put("client", "asyncAddEntry of pooled buffers, throttle off, v2 wire protocol, addEntryTimeout " +
            ADD_TIMEOUT_S + " s");

        return settings;
    }

    private void start(final Path directory) throws Exception
    {
        bookies = LocalBookies.start(directory);
        final ClientConfiguration configuration = new ClientConfiguration();
        configuration.setMetadataServiceUri(bookies.metadataServiceUri());
        configuration.setAddEntryTimeout(ADD_TIMEOUT_S);
        configuration.setZkTimeout(LocalBookies.SESSION_TIMEOUT_MS);
        configuration.setThrottleValue(NO_THROTTLE);
        configuration.setUseV2WireProtocol(true);
        client = new BookKeeper(configuration);
        ledger = client.createLedger(
            LocalBookies.COUNT, LocalBookies.COUNT, LocalBookies.COUNT, BookKeeper.DigestType.CRC32C, PASSWORD);
    }

    @Override
    public Map<String, String> settings()
    {
        return settings;
    }

    @Override
    public boolean send(final long id)
    {
        final ByteBuf entry = PooledByteBufAllocator.DEFAULT.directBuffer(entryBytes);
        entry.writeLong(id);
        entry.writerIndex(entryBytes);
        ledger.asyncAddEntry(entry, this, null);

        return true;
    }

    /** Records a completion. Entry ids equal request ids, because both count from 0 in send order. */
    @Override
    public void addComplete(final int code, final LedgerHandle handle, final long entryId, final Object context)
    {
        final long expected = completed;
        if (Long.MAX_VALUE == failedFrom && (BKException.Code.OK != code || entryId != expected))
        {
            failure = BKException.Code.OK != code ? BKException.getMessage(code) :
                "entry " + entryId + " completed out of order; expected entry " + expected;
            failedFrom = expected;
        }

        completed = expected + 1;
    }

    @Override
    public int poll()
    {
        final long until = completed;
        final int count = (int)(until - reported);
        while (reported < until)
        {
            if (reported < failedFrom)
            {
                listener.onCompleted(reported);
            }
            else
            {
                listener.onFailed(reported, "BookKeeper: " + failure);
            }

            reported++;
        }

        return count;
    }

    @Override
    public void close()
    {
        CloseHelper.quietCloseAll(ledger, client, bookies);
    }
}
