package io.belay.node;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.belay.fanout.ObservedReader;
import io.belay.node.status.ReaderRetentionFile;
import io.belay.support.api.Internal;

/** Computes the status of local readers by comparing the positions that they publish with the node's committed txids. */
@Internal
public final class ReaderStatuses
{
    /** The lag beyond which a reader is catching up. Even a reader that keeps up is usually a few frames behind when sampled. */
    private static final long BEHIND_NS = 1_000_000_000L;

    private ReaderStatuses()
    {
    }

    /** Returns the readers of one node, sorted by name. The result is empty if the node publishes no table to compare with. */
    static List<NodeStatus.Reader> of(
        final String aeronDirectory, final long nodeId, final long instance, final MarketTable.Contents table)
    {
        if (!table.exists())
        {
            return List.of();
        }

        final Map<Long, Long> committed = new HashMap<>();
        final Map<String, Long> kept = new ReaderRetentionFile(aeronDirectory, nodeId, instance).read();
        table.markets().forEach((market) -> committed.put(market.id(), market.committedTxid()));
        try
        {
            return ObservedReader.in(Path.of(aeronDirectory)).stream()
                .filter((reader) -> nodeId == reader.nodeId() || (reader.isUnreadable() && !reader.name().isEmpty()))
                .map((reader) -> reader(reader, committed, kept.getOrDefault(reader.name(), 0L)))
                .sorted(Comparator.comparing(NodeStatus.Reader::name))
                .toList();
        }
        catch (final NoSuchFileException ex)
        {
            return List.of(); // The driver has just stopped and deleted its directory.
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException("cannot list the readers in " + aeronDirectory + ": " + ex, ex);
        }
    }

    public static NodeStatus.Reader reader(
        final ObservedReader reader, final Map<Long, Long> committed, final long keptBytes)
    {
        final long lagFrames = reader.markets().stream()
            .mapToLong((market) -> Math.max(0, committed.getOrDefault(market.id(), 0L) - market.txid())).sum();
        final long lagNs = 0 == lagFrames ? 0 : reader.behindNs();

        return new NodeStatus.Reader(
            reader.name().isEmpty() ? Long.toString(reader.pid()) : reader.name(),
            reader.pid(),
            !reader.isAlive() ? NodeStatus.ReaderState.GONE :
                lagNs > BEHIND_NS ? NodeStatus.ReaderState.CATCHING_UP : NodeStatus.ReaderState.LIVE,
            lagFrames,
            lagNs,
            reader.framesPerSecond(),
            reader.reconnectCount(),
            keptBytes,
            reader.error());
    }
}
