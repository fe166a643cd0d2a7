package io.belay.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;

import io.belay.journal.cycle.CycleName;
import io.belay.journal.internal.Damage;
import io.belay.journal.internal.OfflineRepair;
import io.belay.journal.tools.WalEntries;
import io.belay.support.internal.log.Loggers;
import org.agrona.IoUtil;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Repairs files with entries that no other replica has. The rig's peer supplies only live entries. */
@Tag("slow")
class LocalEntriesRepairTest
{
    @TempDir
    Path directory;
    private final StableDisk disk = new StableDisk();
    private RepairRig rig;
    private WalEntries market;

    @BeforeEach
    void open()
    {
        rig = new RepairRig(directory.resolve("node"), WriteMode.DIRECT, disk);
        market = rig.markets.get(0);
    }

    @AfterEach
    void close()
    {
        rig.close();
    }

    private void appendFrames(final int count)
    {
        for (int i = 0; i < count; i++)
        {
            rig.markets.forEach((each) -> rig.append(each.frame("x".repeat(500))));
        }
    }

    /** An owner stops with unacknowledged frames, and supersedes them in its next file. */
    private void rejoin()
    {
        appendFrames(5);
        rig.restart(rig.config);
        rig.supersede(market, 3);
    }

    private Path copyOf(final int index)
    {
        return rig.config.directory().resolve("local").resolve(CycleName.of(rig.cycle(index).cycle()) + ".local");
    }

    private void assertRepairsMissing(final int... indexes) throws IOException
    {
        for (final int index : indexes)
        {
            Files.delete(rig.cycle(index).path());
        }

        rig.run();
        rig.heal();
        rig.assertWhole();
    }

    @Test
    void shouldRefuseWhenTheCopyIsLostTooAndCopyAgainOnceTheFileIsBack() throws IOException
    {
        MarketNamesFile.save(rig.directory, List.of("A"));
        rejoin();
        rig.fill(1).run();
        Files.delete(copyOf(1));
        Files.move(rig.cycle(1).path(), directory.resolve("saved"));
        rig.run();
        final Damage damage = rig.scrubber.damage().get(0);
        assertTrue(damage.isRefused() && damage.message().contains("market A has lost"), damage::toString);

        Files.move(directory.resolve("saved"), rig.cycle(1).path());
        rig.pass();
        assertRepairsMissing(0, 1);
    }

    @Test
    void shouldReportAFullDiskAndCopyOnceItHasSpace() throws IOException
    {
        appendFrames(2);
        rig.supersede(market, 1);
        rig.fill(1);
        disk.usableBytes(rig.config.cycleBytes());
        rig.run();
        assertTrue(rig.scrubber.problem().contains("Free disk space"));

        disk.usableBytes(Long.MAX_VALUE);
        rig.pass();
        assertRepairsMissing(0);
    }

    @Test
    void shouldRepairSupersededEntriesBeforeTheFileThatSupersedesThemIsSealed() throws IOException
    {
        appendFrames(5);
        rig.restart(rig.config);
        appendFrames(1);
        rig.seal();
        rig.run();
        rig.supersede(market, 3);
        rig.run();

        assertRepairsMissing(0);
    }

    @ParameterizedTest
    @EnumSource
    void shouldRepairTheCopyAndThenBothFilesOfARejoinWhileStopped(final RepairRig.Fault fault) throws IOException
    {
        rejoin();
        rig.fill(1).run();
        fault.apply(copyOf(1), Files.size(copyOf(1)) - 20);
        rig.pass();
        assertEquals(1, rig.scrubber.repairedCount());
        rig.close();
        fault.apply(rig.cycle(0).path(), RepairRig.offsetOf(rig.cycle(0), rig.cycle(1).firstSequence() - 3) + 50);
        fault.apply(rig.cycle(1).path(), RepairRig.offsetOf(rig.cycle(1), rig.cycle(1).firstSequence()) + 50);

        assertEquals(new OfflineRepair.Result(2, 0),
            OfflineRepair.run(rig.config.directory(), List.of(rig::supply), Loggers.to((s) -> {})));
        rig.restart(rig.config);
        rig.assertWhole();
    }

    @Test
    void shouldRepairTheOldestRetainedFileAndDeleteCopiesWithTheirFiles() throws IOException
    {
        appendFrames(5);
        rig.restart(rig.config);
        rig.append(rig.markets.get(1).frame("lost before the first superseded frame of the file"));
        appendFrames(1);
        rig.supersede(market, 3);
        rig.fill(1).restart(rig.config.withRetention(1, 0));
        rig.run();
        final Path retired = copyOf(0);
        final Path retained = copyOf(1);
        assertTrue(Files.exists(retired));
        rig.seal();
        rig.run();

        assertFalse(Files.exists(retired));
        assertEquals(retained, copyOf(0));
        assertRepairsMissing(0);
    }

    @Test
    void shouldCopyAfterAKillOrAPowerCutAtEachStep() throws IOException
    {
        appendFrames(5);
        rig.close();
        rig.open(rig.config, disk);
        rig.supersede(market, 3);
        final List<Path> images = new RepairImages(directory).of(disk, rig.config.directory(), rig::run);
        assertTrue(images.size() > 12);
        market.frame("seals the recovered file");
        for (final Path image : images)
        {
            rig.close();
            IoUtil.delete(rig.config.directory().toFile(), false);
            Files.move(image, rig.config.directory());
            rig.restart(rig.config);
            rig.run();
            rig.append(market);
            rig.seal();
            rig.run();
            assertRepairsMissing(0, 1);
            rig.entries.remove(rig.entries.size() - 1);
        }
    }

    @Test
    void shouldRepairEveryFileOfARandomHistory() throws IOException
    {
        final Random random = new Random(69);
        for (int round = Boolean.getBoolean("belay.test.soak") ? 150 : 20; round > 0; round--)
        {
            final WalEntries chosen = rig.markets.get(random.nextInt(3));
            appendFrames(1 + random.nextInt(40));
            rig.appendBatch(chosen, 20);
            if (0 == random.nextInt(6))
            {
                rig.restart(rig.config);
            }

            if (0 == random.nextInt(3))
            {
                rig.installSnapshot(chosen, 1 + random.nextInt(2));
            }
            else
            {
                rig.supersede(chosen, 1 + random.nextInt(21));
            }

            rig.seal();
            rig.step();
        }

        rig.fill(1).run();
        for (int i = 0; i < rig.journal.cycles().size() - 1; i++)
        {
            assertRepairsMissing(i);
        }
    }
}
