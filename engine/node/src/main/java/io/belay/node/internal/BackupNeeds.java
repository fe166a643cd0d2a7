package io.belay.node.internal;

import io.belay.files.cold.ColdTierStatus;
import io.belay.files.cold.RecoveryPoint;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongFunction;

/** Tells whether the backup still needs markets that are to be deleted. Thread-safe. Each call reads a file. */
public final class BackupNeeds
{
    private static final long STALE_MS = 30_000;

    private final Path nodeDirectory;
    private final boolean hasColdTier;

    /** @param hasColdTier whether the node has the setting. As in its status, a report of 'belay files run' counts too. */
    public BackupNeeds(final Path nodeDirectory, final boolean hasColdTier)
    {
        this.nodeDirectory = nodeDirectory;
        this.hasColdTier = hasColdTier;
    }

    /**
     * Returns why one of the markets must not be deleted yet, or null if all of them may be.
     *
     * @param lastTxids the last txid of each closed market, by market id.
     * @param names     returns the name for a market id.
     */
    public String refusal(final Map<Long, Long> lastTxids, final LongFunction<String> names)
    {
        final Map<String, Long> needed = new TreeMap<>();
        lastTxids.forEach((id, txid) -> needed.put(names.apply(id), txid));
        needed.values().removeIf((txid) -> 0 == txid);
        try
        {
            final ColdTierStatus status = needed.isEmpty() ? null : ColdTierStatus.read(nodeDirectory);
            for (final Map.Entry<String, Long> market : needed.entrySet())
            {
                final String reason = null == status && !hasColdTier ? null : reason(status, market.getKey(), market.getValue());
                if (null != reason)
                {
                    return describe(market, reason);
                }
            }

            return null;
        }
        catch (final IOException ex)
        {
            return describe(needed.entrySet().iterator().next(), "the status cannot be read: " + ex.getMessage());
        }
    }

    private static String describe(final Map.Entry<String, Long> market, final String reason)
    {
        return "the backup of market '" + market.getKey() + "' is not known to reach txid " + market.getValue() + ": " + reason;
    }

    private static String reason(final ColdTierStatus status, final String market, final long lastTxid)
    {
        if (null == status || !status.isRunning() || Math.abs(System.currentTimeMillis() - status.writtenMs()) > STALE_MS)
        {
            return "'belay files run' is not reporting on the owner's machine; start it";
        }

        final RecoveryPoint point = status.markets().getOrDefault(market, RecoveryPoint.unknown(status.problem()));
        if (RecoveryPoint.State.OK == point.state() && point.txid() >= lastTxid)
        {
            return null;
        }

        return point.reason().isEmpty() ? "it has reached txid " + point.txid() + "; wait for the upload" : point.reason();
    }
}
