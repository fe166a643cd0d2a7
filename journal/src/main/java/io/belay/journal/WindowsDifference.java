package io.belay.journal;

import org.agrona.collections.Long2ObjectHashMap;

/**
 * Compares the deduplication tables in a {@code .clients} file with those rebuilt from the journal's entries.
 */
public final class WindowsDifference
{
    private static final ClientWindows NOTHING = new ClientWindows();

    private WindowsDifference()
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
        final ClientWindows kept = file.get(market.marketId());
        final ClientWindows said = null == kept ? NOTHING : kept;
        final ClientWindows found = market.clients();
        for (final ClientWindow client : found.clientsInOrder())
        {
            final ClientWindow other = said.client(client.clientId());
            final String difference = null != other ? differs(client, found, other, said, fromTxid) :
                said.isForgetful() ? null : "the file has no record of this client";
            if (null != difference)
            {
                return words(client, difference);
            }
        }

        return strangers(said, found, fromTxid);
    }

    /** Describes the first client that is in the file but not in the entries, or returns null if there is none. */
    private static String strangers(final ClientWindows said, final ClientWindows found, final long fromTxid)
    {
        for (final ClientWindow client : said.clientsInOrder())
        {
            if (null == found.client(client.clientId()) && !found.isForgetful() && client.lastTxid() >= fromTxid)
            {
                return words(client, "the file has txid " + client.lastTxid() + " for this client, the entries have none");
            }
        }

        return null;
    }

    private static String differs(
        final ClientWindow found,
        final ClientWindows foundIn,
        final ClientWindow said,
        final ClientWindows saidIn,
        final long fromTxid)
    {
        if (0 != found.incarnation() && found.incarnation() != said.incarnation())
        {
            return "the file says incarnation " + said.incarnation() + ", the entries say " + found.incarnation();
        }

        final long from = Math.max(fromTxid, Math.max(found.droppedTxid(), said.droppedTxid()) + 1);
        int i = firstFrom(found, from);
        int j = firstFrom(said, from);
        if (found.size() - i != said.size() - j)
        {
            return "the file says that " + (said.size() - j) + " frames from txid " + from + " on belong to this client, the " +
                "entries say " + (found.size() - i);
        }

        for (; i < found.size(); i++, j++)
        {
            final long txid = found.txid(i);
            if (txid != said.txid(j) || found.sequence(i) != said.sequence(j) || found.crc(i) != said.crc(j) ||
                foundIn.epochs().epochOf(txid) != saidIn.epochs().epochOf(txid))
            {
                return "the file says that client sequence " + said.sequence(j) + " is txid " + said.txid(j) +
                    ", the entries say that client sequence " + found.sequence(i) + " is txid " + txid +
                    (txid == said.txid(j) && found.sequence(i) == said.sequence(j) ?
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

    private static String words(final ClientWindow client, final String difference)
    {
        return "client " + Long.toHexString(client.clientId()) + ": " + difference;
    }
}
