package io.belay.node.runtime;

import io.belay.fanout.LiveLogWriter;
import io.belay.fanout.internal.NamedReader;
import io.belay.files.FilesConfig;
import io.belay.wire.MarketId;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongFunction;

/** Finds out whether a named reader of this node, other than the backup's, still needs a market. Blocks. Thread-safe. */
final class ReaderNeeds
{
    private static final String REMEDY = "stop it and run 'belay readers forget'";

    private final Path driverDirectory;
    private final int nodeId;
    private final String nodeName;
    private final LongFunction<String> marketNames;

    /** @param marketNames returns the name of a market, or null if it is unknown. */
    ReaderNeeds(final Path driverDirectory, final int nodeId, final String nodeName, final LongFunction<String> marketNames)
    {
        this.driverDirectory = driverDirectory;
        this.nodeId = nodeId;
        this.nodeName = nodeName;
        this.marketNames = marketNames;
    }

    /** Returns why the markets with these last txids, by market id, must not be deleted; null if no reader needs any. */
    String reason(final Map<Long, Long> lastTxids)
    {
        try
        {
            return LiveLogWriter.namedReaders(driverDirectory).stream()
                .filter((reader) -> !FilesConfig.readerName(nodeName).equals(reader.name()))
                .map((reader) -> reasonOf(reader, lastTxids)).filter(Objects::nonNull).findFirst().orElse(null);
        }
        catch (final IOException ex)
        {
            return "the readers of node '" + nodeName + "' cannot be listed: " + ex + ". Check its media driver's directory";
        }
    }

    private String reasonOf(final NamedReader reader, final Map<Long, Long> lastTxids)
    {
        final String subject = "reader '" + reader.name().replaceAll("\\p{C}", "?") + "' at node '" + nodeName + "'";
        if (null == reader.txids())
        {
            return subject + " has an unreadable status file in " + driverDirectory + ": restart the reader, or " + REMEDY;
        }

        for (final Map.Entry<Long, Long> market : lastTxids.entrySet())
        {
            final long txid = reader.txids().getOrDefault(market.getKey(), 0L);
            final String name = marketNames.apply(market.getKey());
            final boolean isRead = reader.txids().containsKey(market.getKey()) ||
                (reader.hasNotSeen(market.getKey()) && (null == name || reader.permitted().matches(name)));
            if (nodeId == reader.nodeId() && isRead && txid < market.getValue())
            {
                return subject + " has read market '" + (null == name ? MarketId.toHex(market.getKey()) : name) +
                    "' up to txid " + txid + " of " + market.getValue() + ": let it catch up, or " + REMEDY;
            }
        }

        return null;
    }
}
