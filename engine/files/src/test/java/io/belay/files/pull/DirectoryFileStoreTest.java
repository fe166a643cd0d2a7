package io.belay.files.pull;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.belay.files.peer.PeerDownload;
import io.belay.files.peer.ServedContent;
import io.belay.files.peer.TestBytes;
import io.belay.files.store.RateLimiter;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Downloads from alpha's directory into a local one. */
class DirectoryFileStoreTest
{
    private static final byte[] BYTES = TestBytes.bytes(100_000);
    private static final String NAME = "rates/eur.csv";
    private static final Announcement FILE = PullRig.file(NAME, BYTES, "alpha");

    @TempDir
    private Path root;
    private Path here;
    private Path there;
    private Path outside;
    private DirectoryFileStore fileStore;
    private DirectoryFileStore origin;
    private PullRig rig;

    @BeforeEach
    void makeFolders() throws IOException
    {
        here = Files.createDirectory(root.resolve("here"));
        there = Files.createDirectory(root.resolve("there"));
        outside = Files.createDirectory(root.resolve("outside"));
        origin = new DirectoryFileStore(there, RateLimiter.NONE);
        start();
    }

    @AfterEach
    void stop()
    {
        rig.downloader.close();
    }

    /** Starts a downloader, which first replays its log of announcements. */
    private void start(final Announcement... logged)
    {
        fileStore = new DirectoryFileStore(here, RateLimiter.NONE);
        rig = new PullRig(fileStore);
        rig.peers.retainAll(List.of(rig.alpha.peer));
        rig.alpha.source = (wanted) -> ServedContent.of(FileChannel.open(there.resolve(wanted.name())), 0, wanted.length());
        Stream.of(logged).forEach(rig.downloader::onAnnouncement);
        rig.following();
    }

    private static Path put(final Path file, final byte[] bytes) throws IOException
    {
        Files.createDirectories(file.getParent());

        return Files.write(file, bytes);
    }

    private static Announcement later(final Announcement file, final long ms)
    {
        return new Announcement(file.name(), file.length(), file.sha256(), file.origin(), file.isRemoved(), FILE.timeMs() + ms);
    }

    private static List<Path> filesIn(final Path directory) throws IOException
    {
        try (Stream<Path> files = Files.list(directory))
        {
            return files.sorted().toList();
        }
    }

    private List<Path> parts() throws IOException
    {
        return filesIn(here.resolve(".belay/parts"));
    }

    private void announce(final Announcement file)
    {
        rig.downloader.onAnnouncement(file);
        rig.settle();
    }

    private void pull() throws IOException
    {
        put(there.resolve(NAME), BYTES);
        announce(FILE);
    }

    /** Stops the downloader in the middle of a file, and returns the number of bytes transferred. */
    private long pullAPart() throws IOException
    {
        put(there.resolve(NAME), BYTES);
        rig.alpha.responsesLeft = 3;
        rig.downloader.onAnnouncement(FILE);
        rig.until(() -> 0 == rig.step());
        stop();

        return rig.alpha.sentBytes;
    }

    private void assertHere() throws IOException
    {
        assertArrayEquals(BYTES, Files.readAllBytes(here.resolve(NAME)));
        assertTrue(rig.downloader.isComplete());
        assertEquals(List.of(), parts());
    }

    private void assertFailed(final String words)
    {
        assertFalse(rig.downloader.isComplete());
        assertTrue(rig.errorLog.get(rig.errorLog.size() - 1).contains(words), rig.errorLog.toString());
    }

    @Test
    void shouldNotServeInternalFilesOrFilesOutsideDirectory() throws IOException
    {
        final Path secret = put(outside.resolve("secret"), BYTES);
        put(there.resolve(".belay/announcements"), BYTES);
        put(there.resolve(NAME), BYTES);
        Files.createSymbolicLink(there.resolve("link"), secret);
        Files.createSymbolicLink(there.resolve("up"), outside);

        for (final String name : List.of(secret.toString(), "../outside/secret", "rates/../../outside/secret", NAME + '\0',
            "link", "up/secret", ".belay/announcements", "rates", "", "absent"))
        {
            assertThrows(NoSuchFileException.class, () -> origin.open(PullRig.file(name, BYTES, "").requestedContent()), name);
        }

        assertThrows(NoSuchFileException.class, () -> origin.open(FILE.requestedContent()), "it was never announced there");
        pull();
        fileStore.open(FILE.requestedContent()).close();
        for (final byte[] other : List.of(new byte[5], TestBytes.corrupted(BYTES)))
        {
            assertThrows(NoSuchFileException.class, () -> fileStore.open(PullRig.file(NAME, other, "").requestedContent()));
        }
    }

    @Test
    void shouldWriteNoByteOfAFileThatWouldFillTheDisk() throws IOException
    {
        final Announcement huge = new Announcement(NAME, here.toFile().getUsableSpace(), FILE.sha256(), "", false, 1);
        try (PeerDownload.ReceivedFile receivedFile = fileStore.target(huge).create(huge.length()))
        {
            final UncheckedIOException refusal =
                assertThrows(UncheckedIOException.class, () -> receivedFile.append(new UnsafeBuffer(BYTES), 0, 1));

            assertTrue(refusal.getMessage().contains("is too full"), refusal::getMessage);
            assertEquals(0, Files.size(parts().get(0)));
        }
    }

    @Test
    void shouldNeitherWriteNorDeleteThroughALink() throws IOException
    {
        final Path victim = put(outside.resolve("eur.csv"), new byte[1]);
        Files.setLastModifiedTime(victim, FileTime.fromMillis(0));
        Files.createSymbolicLink(here.resolve("rates"), outside);
        pull();
        assertFailed("is a symbolic link");

        Files.delete(here.resolve("rates"));
        Files.createSymbolicLink(Files.createDirectory(here.resolve("rates")).resolve("eur.csv"), victim);
        rig.following();
        assertFailed("is a symbolic link");

        announce(later(Announcement.removal(NAME, ""), 1));
        fileStore.remove(later(Announcement.removal("../outside/eur.csv", ""), 1));
        assertEquals(List.of(victim), filesIn(outside));
        assertEquals(1, Files.size(victim));
        assertTrue(Files.isSymbolicLink(here.resolve(NAME)));
    }

    /** No locale can encode an unpaired surrogate. Under LANG=C, the same applies to any non-ASCII name. */
    @Test
    void shouldSurviveNameUnsupportedByLocalEncoding() throws IOException
    {
        announce(PullRig.file("a\uD800", new byte[0], "alpha"));
        assertFailed("LANG=C.UTF-8");

        pull();
        assertTrue(fileStore.has(FILE));
    }

    @Test
    void shouldReportDiskErrorAndResumeOnceFixed() throws IOException
    {
        put(here.resolve(".belay"), new byte[0]);
        pull();
        assertFailed("the file cannot be stored in " + here);

        Files.delete(here.resolve(".belay"));
        put(here.resolve("rates"), new byte[0]);
        rig.following();
        assertFailed(here.resolve("rates").toString());

        Files.delete(here.resolve("rates"));
        rig.alpha.setConnected(false); // The whole file has been received.
        rig.following();
        assertHere();
    }

    @Test
    void shouldKeepPreviousVersionWhileOriginIsCorrupt() throws IOException
    {
        put(here.resolve(NAME), new byte[7]);
        put(there.resolve(NAME), TestBytes.corrupted(BYTES));
        announce(FILE);

        assertFailed("does not match the expected SHA-256");
        assertEquals(7, Files.size(here.resolve(NAME)));
        assertEquals(List.of(), parts());
    }

    @Test
    void shouldDownloadLocallyModifiedFileAgain() throws IOException
    {
        pull();
        put(here.resolve(NAME), TestBytes.corrupted(BYTES));
        assertFalse(fileStore.has(FILE));

        rig.following();
        assertHere();
    }

    @Test
    void shouldDownloadCorruptFileAgainAfterVerification() throws IOException
    {
        assertNull(fileStore.verify(FILE));
        pull();
        assertEquals(true, fileStore.verify(FILE));

        final FileTime stamp = Files.getLastModifiedTime(here.resolve(NAME));
        Files.setLastModifiedTime(put(here.resolve(NAME), TestBytes.corrupted(BYTES)), stamp);
        assertTrue(fileStore.has(FILE));
        assertEquals(false, fileStore.verify(FILE));

        rig.following();
        assertHere();
    }

    @Test
    void shouldRestartDownloadWhenPartialFileIsCorrupt() throws IOException
    {
        pullAPart();
        put(parts().get(0), TestBytes.corrupted(Files.readAllBytes(parts().get(0))));
        start(FILE);

        assertEquals("[ENQUEUED=1, PULLED=1, CHECKSUM_MISMATCH=1]", rig.counts());
        assertHere();
    }

    @Test
    void shouldHidePartialFileAndResumeItAfterRestart() throws IOException
    {
        final long length = pullAPart();
        assertTrue(length > 0);
        assertFalse(Files.exists(here.resolve(NAME)));

        start(FILE);
        assertEquals(BYTES.length - length, rig.alpha.sentBytes);
        assertHere();
    }

    @Test
    void shouldSkipDownloadOnRestartWhenFileWasRemovedAndAnnouncedAgain() throws IOException
    {
        put(there.resolve(NAME), BYTES);
        announce(later(FILE, 2));
        start(FILE, later(Announcement.removal(NAME, ""), 1), later(FILE, 2));

        assertEquals("[SKIPPED_LOCAL=1]", rig.counts());
        assertHere();
    }

    @Test
    void shouldReplaceAVersionOfTheSameLengthAndMillisecond() throws IOException
    {
        put(there.resolve(NAME), TestBytes.corrupted(BYTES));
        announce(PullRig.file(NAME, TestBytes.corrupted(BYTES), "alpha"));
        pull();

        assertEquals("[ENQUEUED=2, PULLED=2]", rig.counts());
        assertHere();
    }

    @Test
    void shouldNotDownloadEmptyOrManuallyCopiedFile() throws IOException
    {
        put(here.resolve(NAME), BYTES);
        announce(FILE);
        announce(PullRig.file("empty", new byte[0], "alpha"));

        assertEquals(0, Files.size(here.resolve("empty")));
        assertEquals(List.of(0, 0, 0), rig.requestCounts());
        assertTrue(fileStore.has(FILE));
        assertHere();
    }

    @Test
    void shouldServeStagedFileAndExposeItOnlyOnceAnnounced() throws IOException
    {
        final Announcement staged = fileStore.stage(put(outside.resolve("source"), BYTES), NAME, "self");
        assertEquals(FILE.requestedContent(), staged.requestedContent());
        assertFalse(Files.exists(here.resolve(NAME)));
        try (ServedContent servedContent = fileStore.open(staged.requestedContent()))
        {
            final ByteBuffer tail = ByteBuffer.allocate(BYTES.length - 5);
            servedContent.read(5, tail);
            assertEquals(ByteBuffer.wrap(BYTES, 5, tail.capacity()), tail.flip());
        }

        assertThrows(IOException.class, () -> fileStore.stage(outside, "folder", "self"));
        announce(later(staged, 0));
        assertEquals("[ENQUEUED=1, SKIPPED_SELF=1]", rig.counts());
        assertHere();
    }

    private static Announcement withMode(final String octal, final long ms)
    {
        return new Announcement(
            NAME, BYTES.length, FILE.sha256(), "alpha", false, FILE.timeMs() + ms, Integer.parseInt(octal, 8));
    }

    private static String modeOf(final Path file) throws IOException
    {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    }

    @Test
    void shouldKeepAPrivateFilePrivateDuringItsTransferAndResumeAReadOnlyPart() throws IOException
    {
        put(there.resolve(NAME), BYTES);
        rig.alpha.responsesLeft = 3;
        rig.downloader.onAnnouncement(withMode("400", 0));
        rig.until(() -> 0 == rig.step());
        stop();
        assertEquals("rw-------", modeOf(parts().get(0)));

        Files.setPosixFilePermissions(parts().get(0), PosixFilePermissions.fromString("r--------"));
        fileStore.target(withMode("400", 0)).resume().close();
        assertEquals("rw-------", modeOf(parts().get(0)));
        start(withMode("400", 0));
        assertEquals("r--------", modeOf(here.resolve(NAME)));
        assertHere();
    }

    @Test
    void shouldApplyAndRepairAModeWithoutATransfer() throws IOException
    {
        pull();
        final String ordinary = modeOf(here.resolve(NAME));
        announce(withMode("755", 1));
        assertEquals("rwxr-xr-x", modeOf(here.resolve(NAME)));

        // As a version without modes leaves it.
        Files.setPosixFilePermissions(here.resolve(NAME), PosixFilePermissions.fromString(ordinary));
        rig.following();
        assertEquals("rwxr-xr-x", modeOf(here.resolve(NAME)));

        announce(later(FILE, 2));
        assertEquals(ordinary, modeOf(here.resolve(NAME)));
        assertEquals(1, rig.downloader.count(DownloadCounter.PULLED));
    }

    @Test
    void shouldAnnounceNeitherSpecialBitsNorWriteAccessForOthers() throws IOException
    {
        final Path source = put(outside.resolve("source"), new byte[1]);
        final List<String> announced = new ArrayList<>();
        for (final String mode : List.of("4777", "666", "644", "640", "500"))
        {
            Files.setAttribute(source, "unix:mode", Integer.parseInt(mode, 8));
            announced.add(Integer.toOctalString(fileStore.stage(source, NAME, "self").mode()));
        }

        assertEquals(List.of("755", "0", "0", "640", "500"), announced);
    }

    @Test
    void shouldRemoveFileAndEmptyParentDirectories() throws IOException
    {
        announce(PullRig.file("rates/old/2020/usd.csv", new byte[0], "alpha"));
        pull();
        announce(later(Announcement.removal("rates/old/2020/usd.csv", ""), 0));
        assertEquals(List.of(here.resolve(NAME)), filesIn(here.resolve("rates")));

        announce(later(Announcement.removal(NAME, ""), 1));
        assertEquals(List.of(here.resolve(".belay")), filesIn(here));
    }

    @Test
    void shouldDeleteOnlyOldUnusedPartialFiles() throws IOException
    {
        pullAPart();
        final Path part = parts().get(0);
        fileStore.sweep(Stream.of());
        Files.setLastModifiedTime(part, FileTime.fromMillis(System.currentTimeMillis() - TimeUnit.DAYS.toMillis(2)));
        fileStore.sweep(Stream.of(FILE));
        assertEquals(List.of(part), parts());

        fileStore.sweep(Stream.of());
        assertEquals(List.of(), parts());
    }
}
