package io.belay.files.pull;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;

import io.belay.files.cold.MemoryStore;
import io.belay.files.peer.PeerDownload;
import io.belay.files.peer.TestBytes;
import io.belay.files.pull.PublishedFilesBackup.Status;
import io.belay.files.store.RateLimiter;
import io.belay.support.internal.log.Loggers;
import io.belay.transport.Await;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uploads published files to a cold tier, and downloads them from it. */
class ColdFilesTest
{
    private static final long INTERVAL_NS = 60_000_000_000L;
    private static final byte[] BYTES = TestBytes.bytes(20_000);
    private static final Announcement FILE = PullRig.file("a", BYTES, "self");
    private static final String OBJECT = "announced/" + FILE.sha256().hex();
    private static final Status COMPLETE = new Status(true, 0, 0, "");

    private final MemoryStore store = new MemoryStore();
    private final PublishedFilesBackup backup = new PublishedFilesBackup();
    private final List<Announcement> files = new ArrayList<>();
    private final List<String> log = new ArrayList<>();
    @TempDir
    private Path root;
    private DirectoryFileStore fileStore;
    private FileUploader fileUploader;
    private boolean mayWrite = true;
    private long nowNs = Long.MAX_VALUE - INTERVAL_NS;

    @BeforeEach
    void start()
    {
        fileStore = new DirectoryFileStore(root.resolve("here"), RateLimiter.NONE);
        fileUploader =
            new FileUploader(backup, store, fileStore,
            new FileUploader.Config("self", INTERVAL_NS, RateLimiter.NONE, () -> mayWrite), Loggers.to(log::add));
    }

    private void add(final String name, final byte[] bytes, final String origin) throws IOException
    {
        final Announcement file = PullRig.file(name, bytes, origin);
        fileStore.stage(Files.write(root.resolve("source"), bytes), name, origin);
        try (PeerDownload.ReceivedFile receivedFile = fileStore.candidate(file))
        {
            receivedFile.rehash(bytes.length);
            assertTrue(receivedFile.commit());
        }

        files.add(file);
        backup.onFiles(List.copyOf(files), true);
    }

    private void workAfter(final int intervals) throws IOException
    {
        nowNs += intervals * INTERVAL_NS;
        fileUploader.doWork(nowNs, () -> false);
    }

    private void assertPending(final long count, final String error)
    {
        final Status status = backup.status();
        assertEquals(new Status(true, count, FILE.timeMs(), status.error()), status);
        assertTrue(status.error().contains(error), status::toString);
    }

    @Test
    void shouldReportUnknownUntilItHasListedAndWhileListingFails() throws IOException
    {
        workAfter(0);
        assertFalse(backup.status().isKnown());
        add("a", BYTES, "self");
        assertFalse(backup.status().isKnown());
        workAfter(0);
        assertEquals(COMPLETE, backup.status());

        store.failWhen(() -> true);
        assertThrows(IOException.class, () -> workAfter(FileUploader.IDLE_LISTING_INTERVALS));
        assertFalse(backup.status().isKnown());
        assertTrue(backup.status().error().contains("does not answer"));

        store.failWhen(() -> false);
        workAfter(0);
        assertEquals(COMPLETE, backup.status());
    }

    @Test
    void shouldUploadTheKnownFilesButReportUnknownWhileAnnouncementsAreMissing() throws IOException
    {
        add("a", BYTES, "self");
        backup.onFiles(List.copyOf(files), false);
        workAfter(0);

        assertEquals(List.of(OBJECT), store.written);
        assertFalse(backup.status().isKnown());
    }

    @Test
    void shouldWriteNothingWithoutPermission() throws IOException
    {
        mayWrite = false;
        add("a", BYTES, "self");
        workAfter(0);
        workAfter(1);
        assertEquals(List.of(), store.written);
        assertPending(1, "may not write");

        mayWrite = true;
        workAfter(0);
        assertEquals(COMPLETE, backup.status());
    }

    @Test
    void shouldNotUploadACorruptLocalCopyAndContinueWithTheOthers() throws IOException
    {
        add("a", BYTES, "self");
        add("b", TestBytes.bytes(5), "self");
        final Path place = fileStore.pathOf("a");
        final FileTime stamp = Files.getLastModifiedTime(place);
        Files.setLastModifiedTime(Files.write(place, TestBytes.corrupted(BYTES)), stamp);
        workAfter(0);

        assertEquals(PublishedFileObjects.namesOf(files.get(1).sha256()).subList(0, 1), store.written);
        assertPending(1, "'a' was not uploaded: the local copy is corrupt");
        assertFalse(fileStore.has(FILE), "the next walk pulls it again");
    }

    @Test
    void shouldAbortTheUploadOfAFileThatIsEditedAfterItsVerification() throws IOException
    {
        backup.onFiles(List.of(), true);
        workAfter(0);
        add("a", BYTES, "self");
        final Path place = fileStore.pathOf("a");
        store.failWhen(() -> !place.toFile().setLastModified(1));
        workAfter(0);

        assertEquals(List.of(), store.written);
        assertPending(1, "changed during its upload");
    }

    @Test
    void shouldStopAfterAFewRefusalsAndTryTheOtherFilesFirstThen() throws IOException
    {
        backup.onFiles(List.of(), true);
        workAfter(0);
        for (int i = 1; i <= 9; i++)
        {
            add("f" + i, new byte[i], "self");
        }

        store.failWhen(() -> true);
        assertThrows(IOException.class, () -> workAfter(0));
        assertPending(9, "'f8' was not uploaded");

        store.failWhen(() -> false);
        workAfter(1);
        assertEquals(1, store.objects.get(store.written.get(1)).length);
        assertEquals(9, store.objects.get(store.written.get(0)).length);
        assertEquals(COMPLETE, backup.status());
    }

    @Test
    void shouldStoreEqualContentOnceAndKeepItAfterARemoval() throws IOException
    {
        add("a", BYTES, "self");
        add("copy", BYTES, "self");
        add("empty", new byte[0], "self");
        workAfter(0);
        assertEquals(COMPLETE, backup.status());
        backup.onFiles(List.of(), true);
        workAfter(FileUploader.IDLE_LISTING_INTERVALS);

        assertEquals(Set.of(OBJECT), store.objects.keySet());
        assertArrayEquals(BYTES, store.objects.get(OBJECT));
    }

    @Test
    void shouldDeferUploadToOriginForOneInterval() throws IOException
    {
        add("a", BYTES, "alpha");
        workAfter(0);
        assertPending(1, "");

        workAfter(1);
        assertEquals(List.of(OBJECT), store.written);
    }

    @Test
    void shouldClearMissingFileStatusWhenUploadStarts() throws IOException
    {
        backup.onFiles(List.of(FILE), true);
        workAfter(0);
        workAfter(1);
        assertPending(1, "'a' is not in the cold tier, and not yet on this machine");

        final List<String> errors = new ArrayList<>();
        add("a", BYTES, "self");
        store.failWhen(() -> !errors.add(backup.status().error()));
        workAfter(0);
        assertEquals(List.of(""), errors.stream().distinct().toList());
    }

    @Test
    void shouldUploadALostObjectAgain() throws IOException
    {
        add("a", BYTES, "self");
        workAfter(0);
        store.objects.clear();
        workAfter(FileUploader.IDLE_LISTING_INTERVALS);

        assertArrayEquals(BYTES, store.objects.get(OBJECT));
        assertEquals(List.of("a store in memory has lost 1 published files; uploading them again"), log);
    }

    @Test
    void shouldNotCountTruncatedObjectAsStoredAndRestoreFromReplacement() throws IOException
    {
        store.objects.put(OBJECT, new byte[7]);
        add("a", BYTES, "self");
        workAfter(0);
        workAfter(FileUploader.IDLE_LISTING_INTERVALS);
        assertEquals(List.of(OBJECT + ".1"), store.written);
        assertEquals(COMPLETE, backup.status());

        assertEquals("[ENQUEUED=1, PULLED=1, FROM_COLD_TIER=1]", pullOnNewMachine(false).counts());
        assertArrayEquals(BYTES, Files.readAllBytes(root.resolve("new/a")));
    }

    private PullRig pullOnNewMachine(final boolean isAtPeer)
    {
        final DirectoryFileStore empty = new DirectoryFileStore(root.resolve("new"), RateLimiter.NONE);
        try (ColdFileSource cold = new ColdFileSource(() -> store, empty))
        {
            final PullRig rig = new PullRig(empty, DownloadConfig.DEFAULT, (file) ->
            {
                final Future<?> download = cold.startDownload(file);
                Await.until("the download ends", download::isDone); // The rig's clock is simulated.

                return download;
            }).following();
            if (isAtPeer)
            {
                rig.gamma.files.put("a", BYTES);
            }

            rig.downloader.onAnnouncement(FILE);
            rig.settle();
            rig.downloader.close();

            return rig;
        }
    }

    @Test
    void shouldReportWhyColdTierDownloadFails()
    {
        final String lead = "'a' could not be downloaded: peer alpha does not have the file; cold tier: ";
        assertEquals(List.of(lead + "a store in memory does not have the file"), pullOnNewMachine(false).errorLog);

        store.objects.put(OBJECT, TestBytes.corrupted(BYTES));
        assertEquals(List.of(lead + "object " + OBJECT + " in a store in memory is corrupt"), pullOnNewMachine(false).errorLog);

        store.failWhen(() -> true);
        assertEquals(List.of(lead + "a store in memory does not answer"), pullOnNewMachine(false).errorLog);
        assertFalse(Files.exists(root.resolve("new/a")));
    }

    @Test
    void shouldPreferAnyPeerToTheColdTier()
    {
        store.objects.put(OBJECT, BYTES);

        assertEquals("[ENQUEUED=1, PULLED=1]", pullOnNewMachine(true).counts());
    }

    @Test
    void shouldPullOtherFilesDuringADownloadAndCancelItOnRemoval()
    {
        final CompletableFuture<Void> stalled = new CompletableFuture<>();
        final PullRig rig = new PullRig(new FakeFileStore(), DownloadConfig.DEFAULT, (file) -> stalled).following();
        rig.announce("a", BYTES);
        rig.until(() -> 0 == rig.step());
        rig.announce("b", BYTES, rig.beta);
        rig.until(() -> 1 == rig.downloader.count(DownloadCounter.PULLED));
        assertFalse(rig.downloader.isIdle());

        rig.downloader.onAnnouncement(Announcement.removal("a", ""));
        assertTrue(stalled.isCancelled() && rig.downloader.isComplete());
    }
}
