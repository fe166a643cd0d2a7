package io.belay.files.pull;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

import io.belay.fanout.ReadPosition;
import io.belay.files.peer.TestBytes;
import io.belay.journal.Sha256;
import io.belay.journal.tools.WalEntries;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AnnouncementLogTest
{
    private static final Announcement FILE = PullRig.file("zürich/a", new byte[3], "alpha");

    @TempDir
    private Path directory;
    private final WalEntries market = new WalEntries("files").epochStart(1);
    private final List<String> replayed = new ArrayList<>();

    @BeforeEach
    void makeOwnFolder() throws IOException
    {
        Files.createDirectory(directory.resolve(Announcement.STATE_DIRECTORY));
    }

    private static byte[] bytesOf(final Announcement file)
    {
        return TestBytes.copy(file.encode(), file.encode().capacity());
    }

    private static DirectBuffer whole(final WalEntries entry)
    {
        return new UnsafeBuffer(TestBytes.copy(entry.buffer(), entry.length()));
    }

    private DirectBuffer frame(final String name)
    {
        return whole(market.frame(bytesOf(PullRig.file(name, new byte[1], "alpha"))));
    }

    private AnnouncementLog open() throws IOException
    {
        replayed.clear();

        return new AnnouncementLog(directory, (entry) -> replayed.add(Announcement.of(entry).name()));
    }

    /** Appends announcements, and returns the whole file. */
    private byte[] append(final String... names) throws IOException
    {
        try (AnnouncementLog log = open())
        {
            for (final String name : names)
            {
                log.append(frame(name));
            }
        }

        return Files.readAllBytes(AnnouncementLog.fileIn(directory));
    }

    @Test
    void shouldIgnoreEntriesThatAreNotAnnouncements()
    {
        assertNull(Announcement.of(whole(market)));
        assertNull(Announcement.of(whole(market.frame(""))));
        assertNull(Announcement.of(whole(market.frame("buy 100 at the market's price"))));
        assertNull(Announcement.of(whole(market.frame(TestBytes.copy(market.buffer(), market.length())))));
        assertNull(Announcement.of(whole(market.frame(bytesOf(new Announcement("a", -1, Sha256.OF_NOTHING, "", false, 0))))));
    }

    @Test
    void shouldCarryAModeInTheLayoutOfEarlierVersions()
    {
        final int mode = Integer.parseInt("750", 8);
        final byte[] bytes = bytesOf(new Announcement("a", 0, Sha256.OF_NOTHING, "alpha", false, 0, mode));
        final Announcement read = Announcement.of(whole(market.frame(bytes)));

        assertEquals(new Announcement("a", 0, Sha256.OF_NOTHING, "alpha", false, read.timeMs(), mode), read);
        assertEquals(-1,
            Arrays.mismatch(bytes, bytesOf(new Announcement("a", 0, Sha256.OF_NOTHING, "alpha;mode=750", false, 0))));
    }

    @Test
    void shouldCopyALogThatIsBeingWritten() throws IOException
    {
        final byte[] log = append("a", "b", "c");
        Files.write(AnnouncementLog.fileIn(directory), Arrays.copyOf(log, log.length - 1));

        assertEquals(2, AnnouncementLog.copy(directory, directory.resolve("copy")));
    }

    @Test
    void shouldNeverAcceptNameThatEscapesDirectory()
    {
        final Random random = TestBytes.random("announcements");
        final byte[] bytes = bytesOf(PullRig.file("a/.b/..c", new byte[1], "alpha"));
        int takenCount = 0;
        for (int i = 0; i < 10_000; i++)
        {
            final Announcement file = Announcement.of(whole(market.frame(TestBytes.mangled(bytes, random))));
            if (null != file && new Manifest().apply(file))
            {
                takenCount++;
                assertTrue(file.length() >= 0 && !file.name().matches("(?s)/.*|(.*/)?\\.\\.(/.*)?|.*\0.*"), file.toString());
            }
        }

        assertTrue(0 < takenCount && takenCount < 9_000, takenCount + " were taken");
    }

    @Test
    void shouldStopReadingAtFirstCorruption() throws IOException
    {
        final Random random = TestBytes.random("log");
        final byte[] log = append("a", "b", "c");
        for (int i = 0; i < 3_000; i++)
        {
            final byte[] damaged = TestBytes.mangled(log, random);
            final int mismatch = Arrays.mismatch(log, damaged);
            final List<String> names = new ArrayList<>();
            AnnouncementLog.read(new ByteArrayInputStream(damaged), (entry) -> names.add(Announcement.of(entry).name()));

            assertEquals(List.of("a", "b", "c").subList(0, mismatch < 0 ? 3 : 3 * mismatch / log.length), names);
        }
    }

    @Test
    void shouldResumeAfterLastCompleteFrameOfTornLog() throws IOException
    {
        final int firstLength = append("a").length;
        final byte[] log = append("b");
        for (int length = firstLength; length < log.length; length++)
        {
            Files.write(AnnouncementLog.fileIn(directory), Arrays.copyOf(log, length));
            try (AnnouncementLog torn = open())
            {
                assertEquals(new ReadPosition(market.epoch(), 2, 1), torn.position());
                assertEquals(firstLength, Files.size(AnnouncementLog.fileIn(directory)));
            }
        }

        Files.write(AnnouncementLog.fileIn(directory), new byte[4096], StandardOpenOption.APPEND); // As a power cut may leave it.
        append("c");
        append();
        assertEquals(List.of("a", "c"), replayed);
    }

    @Test
    void shouldStartEmptyAfterClear() throws IOException
    {
        append("a", "b");
        try (AnnouncementLog log = open())
        {
            log.clear();
            assertEquals(ReadPosition.BEGINNING, log.position());
            log.append(frame("c"));
            assertEquals(market.hlc(), log.position().hlc());
        }

        append();
        assertEquals(List.of("c"), replayed);
    }

    @Test
    void shouldExposeAnnouncementsAndTimestampsToOtherProcesses() throws IOException
    {
        assertEquals(0, AnnouncementLog.manifestIn(directory).all().size());
        try (AnnouncementLog log = open())
        {
            log.append(frame("gone"));
            log.append(whole(market.frame(bytesOf(FILE))));
            log.append(whole(market.frame("something else")));
            log.append(whole(market.frame(bytesOf(Announcement.removal("gone", "beta")))));

            assertEquals(List.of(FILE), List.copyOf(AnnouncementLog.manifestIn(directory).all()));
        }
    }
}
