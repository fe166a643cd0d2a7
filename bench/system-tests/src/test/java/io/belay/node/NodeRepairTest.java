package io.belay.node;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.fixture.Cluster.BTC;
import static io.belay.fixture.Cluster.GAMMA;
import static io.belay.fixture.Commands.belay;
import static io.belay.fixture.Commands.expect;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import io.belay.fanout.BelayReader;
import io.belay.fixture.Cluster;
import io.belay.fixture.JournalContent;
import io.belay.journal.CorruptJournalException;
import io.belay.journal.Cycle;
import io.belay.journal.JournalFiles;
import io.belay.journal.cycle.CycleName;
import io.belay.node.NodeCounters.NodeField;
import io.belay.transport.Await;
import io.belay.wire.MarketId;
import io.belay.wire.TestLevel;
import org.agrona.IoUtil;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Running nodes contain damage to their files, and repair it from each other. */
@Tag("slow")
class NodeRepairTest
{
    private static final String ETH = "ETH-USD";
    private static final String SCRUB_INTERVAL = "belay.journal.scrub.interval";
    private static final int ROUND_COUNT = Integer.getInteger("belay.test.rounds", TestLevel.count(5, 5, 200));
    private static final int ROUNDS_PER_CRASH = 5;
    private static final int ROUNDS_PER_HISTORY = 20;
    private static final int SECTOR_BYTES = 4096;
    private static final int ETH_FRAME_COUNT = 300;
    private static final int BTC_FRAME_COUNT = 50;
    /** An offset of the first file that lies among the long frames of BTC-USD. */
    private static final int BTC_OFFSET = 2_000_000;

    private Cluster cluster;

    private enum Fault
    {
        FLIPPED_BIT, ZEROED_SECTOR, TRUNCATED, MISSING
    }

    @BeforeEach
    void create(@TempDir final Path directory)
    {
        cluster = Cluster.withDriver(directory).with("belay.markets", BTC + "," + ETH).with("belay.replica.timeout", "5s");
    }

    @AfterEach
    void close()
    {
        cluster.close();
    }

    /** Fills one file on each node, and waits until it has been scrubbed. By default, only a read then finds damage in it. */
    private void start()
    {
        cluster.startNodes().alpha().awaitOwner(ETH, 2);
        cluster.market(ETH).append(ALPHA, ETH_FRAME_COUNT / 2, 200);
        cluster.market(BTC).append(ALPHA, BTC_FRAME_COUNT / 2, 100_000);
        cluster.market(ETH).append(ALPHA, ETH_FRAME_COUNT / 2, 200);
        cluster.market(BTC).snapshot(ALPHA, cluster.market(BTC).append(ALPHA, BTC_FRAME_COUNT / 2, 100_000));
        for (final String node : List.of(ALPHA, BETA))
        {
            Await.until("the first file is sealed", () -> !sealed(node).isEmpty());
            Await.until("the first file is scrubbed", () -> value(node, NodeField.SCRUBBED_BYTES) > 3_500_000);
            Await.until("the snapshot is stored", () -> BTC_FRAME_COUNT == cluster.node(node).market(BTC).snapshotTxid());
        }
    }

    @Test
    void shouldContainDamageThatNoNodeCanRepair() throws IOException
    {
        start();
        cluster.beta().crash();
        IoUtil.delete(cluster.directoryOf(BETA).toFile(), false);
        inject(Fault.FLIPPED_BIT, sealed(ALPHA).get(0).path(), BTC_OFFSET);

        cluster.start(BETA).awaitWell(BTC);
        cluster.beta().awaitWell(ETH);

        assertEquals(ETH_FRAME_COUNT, JournalContent.of(cluster.directoryOf(BETA)).frames(ETH).size());
        read(ETH, ETH_FRAME_COUNT);
        assertEquals(BTC_FRAME_COUNT + 1, cluster.market(BTC).append(ALPHA, 1, 8));
        assertEquals(2, cluster.alpha().market(BTC).w());
        Await.until("status reports the damage", () -> belay("status", cluster.directoryOf(ALPHA)).out().contains("BLOCKED"));
        expect(1, "task repair BLOCKED: " + sealed(ALPHA).get(0).path(), belay("status", cluster.directoryOf(ALPHA)));
        expect(1, "repair BLOCKED", belay("cluster", "status", "--config", cluster.file(ALPHA)));
        assertEquals(1, value(ALPHA, NodeField.DAMAGED_FILES));
    }

    /** The reader finds the owner's damage, and the owner's request finds the standby's. */
    @Test
    void shouldRepairBothNodesWhileAReaderWaits() throws IOException
    {
        start();
        // A node indexes what it has just written, and would skip its damage. After a restart, it reads the file from its start.
        cluster.beta().crash();
        cluster.start(BETA).awaitWell(BTC);
        cluster.beta().awaitWell(ETH);
        cluster.alpha().awaitOwner(BTC, 2);
        final long epoch = cluster.alpha().market(BTC).epoch();
        inject(Fault.FLIPPED_BIT, sealed(ALPHA).get(0).path(), BTC_OFFSET);
        inject(Fault.FLIPPED_BIT, sealed(BETA).get(0).path(), BTC_OFFSET / 2);

        read(BTC, BTC_FRAME_COUNT);

        awaitRepairs(ALPHA, 1);
        awaitRepairs(BETA, 1);
        assertJournalsEqual();
        final JournalContent alpha = JournalContent.of(cluster.directoryOf(ALPHA));
        final JournalContent beta = JournalContent.of(cluster.directoryOf(BETA));
        for (final String market : cluster.markets())
        {
            assertEquals(alpha.entriesToLastFrame(market), beta.entriesToLastFrame(market));
            assertEquals(1, alpha.frames(market).get(0).txid());
        }

        assertEquals(epoch, cluster.alpha().market(BTC).epoch());
        Await.until("the event is logged", () -> belay("events", cluster.directoryOf(BETA)).out().contains("has been repaired"));

        // The loss of the oldest file must not look like retention.
        inject(Fault.ZEROED_SECTOR, sealed(ALPHA).get(0).path(), 0);
        read(BTC, BTC_FRAME_COUNT);
    }

    @Test
    void shouldRepairFromAFollowerAndAtAFollower() throws IOException
    {
        cluster.withGamma().with("belay.market.followers", GAMMA).start(GAMMA, SCRUB_INTERVAL, "1ms");
        start();
        Await.until("the follower has the snapshot", () -> BTC_FRAME_COUNT == cluster.node(GAMMA).market(BTC).snapshotTxid());
        Await.until("the follower's first file is sealed", () -> !sealed(GAMMA).isEmpty());
        inject(Fault.FLIPPED_BIT, sealed(GAMMA).get(0).path(), BTC_OFFSET);
        awaitRepairs(GAMMA, 1);
        inject(Fault.FLIPPED_BIT, snapshot(GAMMA), (int)Files.size(snapshot(GAMMA)) - 1);
        awaitRepairs(GAMMA, 2);
        assertEquals(-1, Files.mismatch(snapshot(ALPHA), snapshot(GAMMA)));

        cluster.beta().crash();
        inject(Fault.FLIPPED_BIT, sealed(ALPHA).get(0).path(), BTC_OFFSET);
        read(BTC, BTC_FRAME_COUNT);
        awaitRepairs(ALPHA, 1);
    }

    @Test
    void shouldReplaceDamagedSnapshotOnOwnerAndStandby() throws IOException
    {
        cluster.with(SCRUB_INTERVAL, "1ms").startNodes();
        cluster.market(BTC).snapshot(ALPHA, cluster.market(BTC).append(ALPHA, 1, 8));
        Await.until("the snapshot is replicated", () -> 1 == cluster.beta().market(BTC).snapshotTxid());
        for (final String node : List.of(ALPHA, BETA))
        {
            final byte[] original = Files.readAllBytes(snapshot(node));
            inject(ALPHA.equals(node) ? Fault.FLIPPED_BIT : Fault.MISSING, snapshot(node), original.length - 1);

            awaitRepairs(node, 1);

            assertArrayEquals(original, Files.readAllBytes(snapshot(node)));
        }

        Files.move(snapshot(BETA).getParent(), cluster.directory().resolve("lost"));
        awaitRepairs(BETA, 2);
        assertEquals(-1, Files.mismatch(snapshot(ALPHA), snapshot(BETA)));
    }

    @Test
    void shouldKeepTheFramesAfterASnapshotThatAStoppedNodeHasLost() throws IOException
    {
        final JournalHistory history = new JournalHistory(cluster);
        cluster.startNodes();
        final long txid = history.snapshot(BTC);
        Await.until("the snapshot is replicated", () -> txid == cluster.beta().market(BTC).snapshotTxid());
        cluster.market(BTC).append(ALPHA, 1, 8);
        cluster.alpha().crash();
        cluster.beta().crash();
        IoUtil.delete(cluster.directoryOf(ALPHA).resolve("snapshots").toFile(), false);

        cluster.start(ALPHA);
        awaitOutput("status", "task repair BLOCKED: snapshot");
        cluster.start(BETA);

        awaitRepairs(ALPHA, 1);
        assertEquals(-1, Files.mismatch(snapshot(ALPHA), snapshot(BETA)));
        assertTrue(JournalContent.of(cluster.directoryOf(ALPHA)).frames(BTC).stream().anyMatch((frame) -> frame.txid() > txid));
    }

    @Test
    void shouldReportThatRetentionHasDeletedADamagedFile() throws IOException
    {
        final JournalHistory history = new JournalHistory(cluster);
        cluster.start(ALPHA, "belay.markets", BTC, "belay.market.w", "1", "belay.market.standby", "").awaitLive(BTC);
        history.snapshot(BTC);
        final long txid = cluster.market(BTC).append(ALPHA, 1, 8);
        final Supplier<Optional<Cycle>> retained = () -> sealed(ALPHA).stream()
            .filter((cycle) -> txid == cycle.summary().market(MarketId.of(BTC)).lastTxid()).findFirst();
        Await.until("the frame's file is sealed", () -> retained.get().isPresent());
        final Path file = retained.get().orElseThrow().path();
        Files.delete(file);
        awaitOutput("status", "No other node of version 0.4.0 or later is reachable");

        history.snapshot(BTC);

        awaitOutput("events", file + " is no longer retained");
        awaitRepairs(ALPHA, 0);
    }

    private void awaitOutput(final String command, final String text)
    {
        Await.until(command + " prints " + text,
            () -> belay(command, cluster.directoryOf(ALPHA)).out().contains(text), cluster.alpha()::err);
    }

    @Test
    @Timeout(value = 1, unit = TimeUnit.HOURS)
    void shouldEndWithEqualJournalsAfterSeededDamage() throws IOException
    {
        final JournalHistory history = new JournalHistory(cluster);
        cluster.with(SCRUB_INTERVAL, "1ms").startNodes();
        final long firstSeed = Long.getLong("belay.test.seed", 1);
        for (long seed = firstSeed; seed < firstSeed + ROUND_COUNT; seed++)
        {
            final SplittableRandom random = new SplittableRandom(seed);
            if (0 == (seed - firstSeed) % ROUNDS_PER_HISTORY)
            {
                history.renew(new SplittableRandom(-seed));
            }

            final String node = random.nextBoolean() ? ALPHA : BETA;
            Await.until("a file is sealed", () -> !history.replicated(node).isEmpty());
            final List<Cycle> cycles = history.replicated(node);
            final JournalContent before = JournalContent.of(cluster.directoryOf(node));
            final byte[] snapshot = Files.readAllBytes(snapshot(node));
            final boolean isStopped = 0 == seed % ROUNDS_PER_CRASH;
            final long repairCount = isStopped ? 0 : value(node, NodeField.FILES_REPAIRED) + 1;
            if (isStopped)
            {
                cluster.node(node).crash();
            }

            damage(node, cycles, seed, random);
            if (isStopped)
            {
                restart(node);
            }

            history.awaitHealthy();
            history.append(random);
            awaitRepairs(node, repairCount);
            awaitIntact(node, snapshot);
            awaitRepairs(node, repairCount); // A restarted node may have found the damage only now.
            assertJournalsEqual();
            final JournalContent after = JournalContent.of(cluster.directoryOf(node));
            for (final String market : cluster.markets())
            {
                assertEquals(before.entries(market), after.entries(market).subList(0, before.entries(market).size()));
            }
        }
    }

    /** An operator acts only if the node does not start. */
    private void restart(final String node)
    {
        try
        {
            cluster.start(node);
        }
        catch (final NodeRefusedException | CorruptJournalException ex)
        {
            assertTrue(ex.getMessage().contains("--repair"), ex::getMessage);
            System.out.println(node + " does not start without an operator");
            expect(0, "", belay("verify", cluster.directoryOf(node), "--repair", "--config", cluster.file(node)));
            cluster.start(node);
        }
    }

    private void awaitIntact(final String node, final byte[] snapshot)
    {
        Await.until("the files of " + node + " are intact", () ->
        {
            try
            {
                return Arrays.equals(snapshot, Files.readAllBytes(snapshot(node))) &&
                    0 == belay("verify", cluster.directoryOf(node)).code();
            }
            catch (final IOException | UncheckedIOException | NoSuchElementException ex)
            {
                return false; // The snapshot is being replaced.
            }
        }, cluster.node(node)::err);
    }

    private void damage(final String node, final List<Cycle> cycles, final long seed, final SplittableRandom random)
        throws IOException
    {
        final Cycle cycle = cycles.get(random.nextInt(cycles.size()));
        final Path file = switch (random.nextInt(10))
        {
            case 0 -> snapshot(node);
            case 1 -> CycleName.summary(cycle.path());
            default -> cycle.path();
        };

        // Most of a file is zeros, which a fault might not change.
        final byte[] bytes = Files.readAllBytes(file);
        final int[] offsets = IntStream.range(0, bytes.length).filter((i) -> 0 != bytes[i]).toArray();
        final int offset = offsets[random.nextInt(offsets.length)];
        final Fault fault = Fault.values()[Math.floorMod(seed, Fault.values().length)];
        System.out.println("seed " + seed + ": " + fault + " at offset " + offset + " of " + file);
        inject(fault, file, offset);
    }

    private static void inject(final Fault fault, final Path path, final int offset) throws IOException
    {
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rwd"))
        {
            file.seek(offset);
            final int original = file.read();
            file.seek(Fault.ZEROED_SECTOR == fault ? offset & -SECTOR_BYTES : offset);
            switch (fault)
            {
                case FLIPPED_BIT -> file.write(original ^ (1 << (offset % Byte.SIZE)));
                case ZEROED_SECTOR -> file.write(new byte[(int)Math.min(SECTOR_BYTES, file.length() - file.getFilePointer())]);
                case TRUNCATED -> file.setLength(offset);
                case MISSING -> Files.delete(path);
            }
        }
    }

    private void awaitRepairs(final String node, final long count)
    {
        Await.until(node + " has repaired " + count + " files",
            () -> value(node, NodeField.FILES_REPAIRED) >= count && 0 == value(node, NodeField.DAMAGED_FILES),
            cluster.node(node)::err);
    }

    private void assertJournalsEqual()
    {
        final JournalContent alpha = JournalContent.of(cluster.directoryOf(ALPHA));
        final JournalContent beta = JournalContent.of(cluster.directoryOf(BETA));
        for (final String market : cluster.markets())
        {
            // Retention may have deleted different control entries before the first frame.
            final List<JournalContent.Item> first = alpha.entriesToLastFrame(market);
            final List<JournalContent.Item> second = beta.entriesToLastFrame(market);
            final int count = Math.min(first.size(), second.size());
            assertTrue(count > 0);
            assertEquals(first.subList(first.size() - count, first.size()), second.subList(second.size() - count, second.size()));
            assertEquals(alpha.frames(market), beta.frames(market));
        }

        expect(0, "", belay("verify", cluster.directoryOf(ALPHA)));
        expect(0, "", belay("verify", cluster.directoryOf(BETA)));
    }

    private void read(final String market, final int count)
    {
        final List<Long> txids = new ArrayList<>();
        try (BelayReader reader = BelayReader.connect(
            new BelayReader.Context().aeronDirectoryName(cluster.aeronDirectory()).node(ALPHA).markets(market)))
        {
            Await.until("all frames are read", () ->
            {
                reader.poll((frame) -> txids.add(frame.txid()), count);
                assertEquals(ALPHA, reader.nodeName(), "a repair must not look like a stopped node");

                return txids.size() >= count;
            });
        }

        assertEquals(LongStream.rangeClosed(1, count).boxed().toList(), txids);
    }

    private long value(final String node, final NodeField field)
    {
        return cluster.node(node).status().value(field);
    }

    private List<Cycle> sealed(final String node)
    {
        try
        {
            return JournalFiles.open(cluster.directoryOf(node).resolve("journal")).cycles().stream()
                .filter((cycle) -> null != cycle.summary()).toList();
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    private Path snapshot(final String node) throws IOException
    {
        try (Stream<Path> files = Files.walk(cluster.directoryOf(node).resolve("snapshots")))
        {
            return files.filter((file) -> file.toString().endsWith(".snapshot")).max(Path::compareTo).orElseThrow();
        }
    }
}
