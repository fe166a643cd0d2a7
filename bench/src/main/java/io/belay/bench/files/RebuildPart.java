package io.belay.bench.files;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import io.belay.bench.process.RunException;
import io.belay.bench.result.FileGoals;
import io.belay.bench.result.Goal;
import io.belay.bench.run.Findings;
import io.belay.bench.run.Part;
import io.belay.bench.run.PartRecorder;
import io.belay.files.store.SegmentStore;
import io.belay.files.store.StoredObject;
import io.belay.node.NodeStatus;
import io.belay.node.cli.ExitCodes;
import io.belay.support.child.ChildProcess;
import io.belay.wire.MarketId;
import org.agrona.IoUtil;

import static io.belay.bench.process.LocalCluster.NODES;
import static io.belay.bench.process.LocalCluster.OWNER;
import static io.belay.bench.process.LocalCluster.STANDBY;

/**
 * Measures {@code belay rebuild}. Real nodes write a market to a cold tier and are then killed, and the market is restored from
 * the cold tier.
 */
record RebuildPart(TemporaryColdTiers coldTiers, int frames) implements Part<FilesFixture>
{
    private static final int DISK_BYTES_PER_FRAME = 600;

    @Override
    public String name()
    {
        return "rebuild";
    }

    /** The cold tier is filled once; a round rebuilds, copies and verifies it. */
    @Override
    public double seconds(final int rounds)
    {
        return frames / 100_000.0 + rounds * (5 + frames / 300_000.0);
    }

    @Override
    public void measure(final FilesFixture machines, final PartRecorder notes, final int rounds)
        throws RunException, IOException, InterruptedException
    {
        try (TemporaryColdTiers.Tier cold = coldTiers.next(machines))
        {
            notes.found().describe(name(), machines.settings.with(List.of("cold tier=" + coldTiers.kind())).describe());
            fill(machines, notes, cold);
            final Path directory = machines.scratch("rebuilt");
            for (int round = 1; round <= rounds; round++)
            {
                final double before = 0 == round % 2 ? copy(machines, cold.store()) : 0;
                machines.awaitQuietDisk();
                notes.figure(FileGoals.REBUILD, round, machines.run("rebuild",
                    List.of("rebuild", directory.toString(), "--from", cold.name(), "--market", FilesFixture.ORDERS)),
                    "s", "belay rebuild from " + coldTiers.kind());
                requireAllFrames(machines);
                final double verified = machines.run("verify", List.of("verify", directory.resolve("journal").toString()));
                IoUtil.delete(directory.toFile(), false);
                final double copied = 0 == round % 2 ? before : copy(machines, cold.store());
                notes.figure(FileGoals.REBUILD_FLOOR, round, copied + verified, "s", "copying the objects, plus belay verify");
                notes.figure("rebuild.copy", round, copied, "s", "copying the objects only");
            }
        }
    }

    private void fill(final FilesFixture machines, final PartRecorder notes, final TemporaryColdTiers.Tier cold)
        throws RunException, IOException, InterruptedException
    {
        machines.start((long)frames * DISK_BYTES_PER_FRAME);
        FilesTestData.orders(machines.cluster, frames);
        final long startNs = System.nanoTime();
        try (ChildProcess writer =
            machines.runFiles(OWNER, FilesFixture.UNLIMITED, cold.define(), "-Dbelay.files.cold.interval=2s"))
        {
            final long last = machines.cluster.markets(OWNER).stream()
                .filter((market) -> FilesFixture.ORDERS.equals(market.name())).mapToLong(NodeStatus.Market::position).sum();
            machines.await("the upload to the cold tier has not finished", 500, () -> cold.lastPosition() >= Math.max(last,
                frames + 1L), writer);
        }

        notes.figure("rebuild.fill", 1, PartRecorder.secondsSince(startNs), "s", "packing and uploading all frames");
        notes.figure("rebuild.stored", 1, cold.store().list("", "").stream().mapToDouble(StoredObject::length).sum() / (1 << 20),
            "MiB", "in the cold tier");
        machines.cluster.kill(OWNER, STANDBY);
        NODES.forEach(machines.cluster.directories()::deleteNode);
    }

    private void requireAllFrames(final FilesFixture machines) throws RunException, IOException
    {
        final Path log = machines.cluster.directories().log("rebuild");
        if (!Files.readString(log).contains(" lastTxid=" + frames + " "))
        {
            throw new RunException(ExitCodes.CORRUPTION, "the rebuild does not end with txid " + frames + "; see " + log);
        }
    }

    /**
     * Copies the objects to disk one at a time. Uses Belay's own object store client, because no other is sure to be installed.
     */
    private static double copy(final FilesFixture machines, final SegmentStore store)
        throws RunException, IOException, InterruptedException
    {
        final Path directory = Files.createDirectory(machines.scratch("copy"));
        machines.awaitQuietDisk();
        final long startNs = System.nanoTime();
        for (final StoredObject object : store.list(MarketId.toHex(MarketId.of(FilesFixture.ORDERS)) + "/", ""))
        {
            try (InputStream in = store.open(object.name(), 0, SegmentStore.TO_THE_END))
            {
                Files.copy(in, directory.resolve(Path.of(object.name()).getFileName()));
            }
        }

        machines.tool("sync", "--file-system", directory.toString());
        final double seconds = PartRecorder.secondsSince(startNs);
        IoUtil.delete(directory.toFile(), false);

        return seconds;
    }

    @Override
    public List<Goal> goals(final Findings found)
    {
        return List.of(FileGoals.rebuild(found.results(), frames, coldTiers.kind()));
    }
}
