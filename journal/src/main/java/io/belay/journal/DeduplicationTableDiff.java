package io.belay.journal;

import io.belay.support.api.Internal;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * Compares the deduplication tables in a {@code .clients} file with those rebuilt from the journal's entries.
 */
@Internal
public final class DeduplicationTableDiff
{
    private static final ClientWindows EMPTY = new ClientWindows();

    private DeduplicationTableDiff()
    {
    }

    /**
     * Compares the tables of one market.
     *
     * @param file     the tables read from the file, by market id.
     * @param market   the history rebuilt from the entries, up to the point at which the file was written.
     * @param fromTxid the lowest txid of the frames that were replayed, or 1 if all were. Earlier frames are not compared.
     * @return a description of the first difference, or null if there is none.
     */
    public static String of(
        final Long2ObjectHashMap<ClientWindows> file, final MarketHistory market, final long fromTxid)
    {
        final ClientWindows fileTable = file.get(market.marketId());
        final ClientWindows stored = null == fileTable ? EMPTY : fileTable;
        final ClientWindows rebuilt = market.clients();
        for (final ClientWindow client : rebuilt.clientsInOrder())
        {
            final ClientWindow other = stored.client(client.clientId());
            final String difference = null != other ? compareClient(client, rebuilt, other, stored, fromTxid) :
                stored.isForgetful() ? null : "the file has no record of this client";
            if (null != difference)
            {
                return describe(client, difference);
            }
        }

        return findClientOnlyInFile(stored, rebuilt, fromTxid);
    }

    /** Describes the first client that is in the file but not in the entries, or returns null if there is none. */
    private static String findClientOnlyInFile(final ClientWindows stored, final ClientWindows rebuilt, final long fromTxid)
    {
        for (final ClientWindow client : stored.clientsInOrder())
        {
            if (null == rebuilt.client(client.clientId()) && !rebuilt.isForgetful() && client.lastTxid() >= fromTxid)
            {
                return describe(client, "the file has txid " + client.lastTxid() + " for this client, the entries have none");
            }
        }

        return null;
    }

    private static String compareClient(
        final ClientWindow rebuilt,
        final ClientWindows rebuiltTable,
        final ClientWindow stored,
        final ClientWindows storedTable,
        final long fromTxid)
    {
        if (0 != rebuilt.incarnation() && rebuilt.incarnation() != stored.incarnation())
        {
            return "the file says incarnation " + stored.incarnation() + ", the entries say " + rebuilt.incarnation();
        }

        final long from = Math.max(fromTxid, Math.max(rebuilt.droppedTxid(), stored.droppedTxid()) + 1);
        int i = firstFrom(rebuilt, from);
        int j = firstFrom(stored, from);
        if (rebuilt.size() - i != stored.size() - j)
        {
            return "the file says that " + (stored.size() - j) + " frames from txid " + from + " on belong to this client, the " +
                "entries say " + (rebuilt.size() - i);
        }

        for (; i < rebuilt.size(); i++, j++)
        {
            final long txid = rebuilt.txid(i);
            if (txid != stored.txid(j) || rebuilt.sequence(i) != stored.sequence(j) || rebuilt.crc(i) != stored.crc(j) ||
                rebuiltTable.epochs().epochOf(txid) != storedTable.epochs().epochOf(txid))
            {
                return "the file says that client sequence " + stored.sequence(j) + " is txid " + stored.txid(j) +
                    ", the entries say that client sequence " + rebuilt.sequence(i) + " is txid " + txid +
                    (txid == stored.txid(j) && rebuilt.sequence(i) == stored.sequence(j) ?
                        ", with a different payload checksum or epoch" : "");
            }
        }

        return null;
    }

    private static int firstFrom(final ClientWindow client, final long txid)
    {
        int i = 0;
        while (i < client.size() && client.txid(i) < txid)
        {
            i++;
        }

        return i;
    }

    private static String describe(final ClientWindow client, final String difference)
    {
        return "client " + Long.toHexString(client.clientId()) + ": " + difference;
    }
}
