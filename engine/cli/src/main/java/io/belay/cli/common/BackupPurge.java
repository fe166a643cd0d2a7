package io.belay.cli.common;

import io.belay.files.ColdTier;
import io.belay.files.internal.markets.ColdMarketList;
import io.belay.files.segment.ObjectName;
import io.belay.files.store.SegmentStore;
import io.belay.journal.internal.markets.MarketList;
import io.belay.node.ConfigException;
import io.belay.node.Settings;
import io.belay.node.config.FilesKeys;
import io.belay.support.thread.Interrupts;
import io.belay.wire.MarketId;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Deletes the backups of deleted markets, for {@code belay market delete --purge-backup}. Only a tombstone in the cold tier
 * counts: a node's own could be that of a rehearsal, and a rebuild would not see it.
 */
public final class BackupPurge
{
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(30);
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(250);

    private final ColdTier coldTier;

    /**
     * Validates the settings, without accessing the cold tier. Call this before the markets are deleted.
     *
     * @throws ConfigException if no cold tier is configured, or its settings are invalid.
     */
    public BackupPurge(final Settings settings)
    {
        final String location = settings.text(FilesKeys.COLD, "");
        if (location.isEmpty())
        {
            throw new ConfigException("--purge-backup needs a cold tier: pass the configuration that sets " + FilesKeys.COLD);
        }

        coldTier = new FilesSettings(settings).coldTier(location);
    }

    /**
     * Waits for {@code belay files run} to upload the tombstones, and then deletes the markets' objects. Idempotent.
     *
     * @return the number of deleted objects.
     * @throws IOException if the cold tier fails, or if a market has no tombstone, in which case nothing is deleted.
     */
    public long purge(final Collection<String> markets) throws IOException
    {
        return purge(markets, TIMEOUT_NS);
    }

    long purge(final Collection<String> markets, final long timeoutNs) throws IOException
    {
        try (SegmentStore store = coldTier.open())
        {
            store.init();
            final MarketList list = awaitTombstones(new ColdMarketList(store), markets, System.nanoTime() + timeoutNs);
            final List<ObjectName> objects = new ArrayList<>();
            for (final String market : markets)
            {
                final List<ObjectName> stored = ObjectName.list(store, MarketId.of(market), 0);
                if (ColdMarketList.isForeign(list.get(MarketId.of(market)), stored))
                {
                    throw new IOException("no backup was purged: market '" + market + "' in " + store + " belongs to another " +
                        "cluster than the one that deleted it. Check " + FilesKeys.COLD);
                }
                objects.addAll(stored);
            }

            Collections.reverse(objects); // The origin object goes last, because it identifies what an interruption leaves.
            for (final ObjectName object : objects)
            {
                store.delete(object.toString());
            }

            return objects.size();
        }
    }

    private MarketList awaitTombstones(final ColdMarketList stored, final Collection<String> markets, final long deadlineNs)
        throws IOException
    {
        while (true)
        {
            final MarketList list = stored.read();
            final String missing = markets.stream().filter((name) -> !list.isDeleted(MarketId.of(name))).findFirst().orElse(null);
            if (null == missing)
            {
                return list;
            }

            if (System.nanoTime() - deadlineNs >= 0 || Interrupts.isPending())
            {
                throw new IOException("no backup was purged: " + coldTier + " does not record that market '" + missing +
                    "' is deleted. Check that 'belay files run' is uploading, and repeat the command");
            }
            LockSupport.parkNanos(POLL_NS);
        }
    }
}
