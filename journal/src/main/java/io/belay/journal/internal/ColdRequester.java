package io.belay.journal.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;

import io.belay.journal.FileSnapshotStore;
import io.belay.journal.disk.Disk;
import io.belay.journal.snapshot.SnapshotName;

/** The node's side of the {@link ColdExchange}. It requests what the peer has not supplied since the previous call. */
final class ColdRequester
{
    private static final long REPEAT_MS = 60_000;

    private final ColdExchange exchange;
    private final FileSnapshotStore snapshots;
    private final Disk disk;
    private ColdExchange.Request previous;
    private ColdExchange.Request sent;
    private long sentMs;

    ColdRequester(final Path nodeDirectory, final FileSnapshotStore snapshots, final Disk disk)
    {
        exchange = new ColdExchange(nodeDirectory);
        this.snapshots = snapshots;
        this.disk = disk;
    }

    void poll(final List<PendingRepair> repairs, final long nowMs) throws IOException
    {
        final boolean isAnswered = null == exchange.readRequest();
        exchange.consumeEntries(repairs);
        final ColdExchange.Request request =
            new ColdExchange.Request(repairs.stream().flatMap((repair) -> repair.missing().stream()).toList(), new TreeMap<>());
        for (final long marketId : snapshots.marketIds())
        {
            final Path damaged = snapshots.unreplacedDamage(marketId);
            if (null != damaged && !importSnapshot(marketId))
            {
                request.snapshotTxids().put(marketId, Long.parseUnsignedLong(SnapshotName.txid(SnapshotName.of(damaged))));
            }
        }

        if (request.ranges().isEmpty() && request.snapshotTxids().isEmpty())
        {
            exchange.clear();
            sent = null;
        }
        else if (isAnswered && request.equals(previous) && (!request.equals(sent) || Math.abs(nowMs - sentMs) >= REPEAT_MS))
        {
            exchange.writeRequest(request, disk);
            sent = request;
            sentMs = nowMs;
        }

        previous = request;
    }

    private boolean importSnapshot(final long marketId) throws IOException
    {
        final Path file = exchange.snapshotFile(marketId);
        if (Files.notExists(file))
        {
            return false;
        }

        try
        {
            SnapshotTargets.copyInto(snapshots, marketId, file);

            return true;
        }
        finally
        {
            Files.deleteIfExists(file);
        }
    }
}
