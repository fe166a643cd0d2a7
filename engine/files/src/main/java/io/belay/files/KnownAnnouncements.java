package io.belay.files;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.function.Consumer;

import io.belay.fanout.ReadPosition;
import io.belay.files.peer.Peer;
import io.belay.files.peer.PeerDownload;
import io.belay.files.peer.PeerInputStream;
import io.belay.files.peer.PeerStreams;
import io.belay.files.peer.RequestedContent;
import io.belay.files.pull.Announcement;
import io.belay.files.pull.AnnouncementLog;
import io.belay.files.pull.FileDownloader;
import io.belay.files.pull.Manifest;
import io.belay.journal.SnapshotException;
import io.belay.journal.SnapshotFiles;
import io.belay.journal.StoredSnapshot;
import io.belay.support.internal.IoErrors;
import io.belay.transfer.ReceiverConfig;
import io.belay.wire.Entry;
import io.belay.wire.MarketId;
import org.agrona.DirectBuffer;
import org.agrona.collections.MutableLong;

/**
 * The file announcements known to this machine. Announcements that retention deleted before they were read are recovered from the
 * market's snapshot or from a peer.
 */
final class KnownAnnouncements implements AutoCloseable
{
    final Manifest manifest = new Manifest();

    private final Path logFile;
    private final FilesDirectory directory;
    private final AnnouncementLog log;
    private long count;

    KnownAnnouncements(final Path directory) throws IOException
    {
        this.directory = new FilesDirectory(directory);
        logFile = AnnouncementLog.fileIn(directory);
        log = new AnnouncementLog(directory, (entry) ->
        {
            count++;
            Optional.ofNullable(Announcement.of(entry)).ifPresent(manifest::apply);
        });
    }

    ReadPosition position()
    {
        return log.position();
    }

    /** Returns the number of announcements before the latest one that this machine lacks. */
    long missingCount()
    {
        return log.position().txid() - count;
    }

    /**
     * Applies a new frame and appends it to the log. The downloader is notified first, because a removal that is already in the
     * log is never applied again.
     */
    void add(final DirectBuffer frame, final FileDownloader downloader)
    {
        if (Entry.txid(frame, 0) > log.position().txid())
        {
            if (Entry.frameBytesLength(frame, 0) > 0) // An empty frame only provides the txid for a snapshot.
            {
                downloader.onAnnouncement(Announcement.of(frame));
            }

            append(frame);
        }
    }

    private void append(final DirectBuffer frame)
    {
        try
        {
            log.append(frame);
            count++;
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException("cannot write the log of file announcements: " + IoErrors.describe(ex), ex);
        }
    }

    /**
     * Replaces the local log with a peer's log if that has more announcements. The manifest and the downloader must then be
     * discarded.
     *
     * @return whether the log was replaced.
     */
    boolean restoreFromPeer(final Peer peer, final PeerStreams streams, final FileDownloader downloader) throws IOException
    {
        final PeerDownload peerDownload = new PeerDownload(ReceiverConfig.DEFAULT, new SecureRandom().nextLong());
        try (InputStream in = new PeerInputStream(peer, peerDownload, RequestedContent.ANNOUNCEMENTS, streams::awaitResponse))
        {
            Files.copy(in, directory.scratch(), StandardCopyOption.REPLACE_EXISTING);
        }
        catch (final IOException ex)
        {
            return false; // Another peer may have the log.
        }

        return restoreFromScratch(count, downloader);
    }

    /**
     * Works like {@link #restoreFromPeer}, but takes the log from the market's newest snapshot in a node's directory. The frames
     * after the snapshot are then read again.
     */
    boolean restoreFromSnapshot(final Path nodeDirectory, final String market, final FileDownloader downloader) throws IOException
    {
        final SnapshotFiles snapshots = new SnapshotFiles(nodeDirectory.resolve(SnapshotFiles.FOLDER));
        final StoredSnapshot snapshot;
        try
        {
            snapshot = snapshots.newest(MarketId.of(market));
            if (null == snapshot || (0 == missingCount() && snapshot.txid() <= count))
            {
                return false;
            }

            snapshots.copy(snapshot, directory.scratch());
        }
        catch (final SnapshotException | NoSuchFileException ex)
        {
            return false; // The snapshot is corrupt or was just replaced. A peer may have the announcements.
        }

        final MutableLong covered = new MutableLong();
        try (InputStream in = Files.newInputStream(logFile))
        {
            AnnouncementLog.read(in, (frame) -> covered.addAndGet(Entry.txid(frame, 0) <= snapshot.txid() ? 1 : 0));
        }

        return restoreFromScratch(covered.get(), downloader);
    }

    private boolean restoreFromScratch(final long countToExceed, final FileDownloader downloader) throws IOException
    {
        final MutableLong scratchCount = new MutableLong();
        readScratch((frame) -> scratchCount.increment());
        final boolean hasMore = scratchCount.get() > countToExceed;
        if (hasMore)
        {
            readScratch((frame) -> add(frame, downloader));
            clear();
            readScratch(this::append);
        }

        Files.delete(directory.scratch());

        return hasMore;
    }

    private void readScratch(final Consumer<DirectBuffer> frames) throws IOException
    {
        try (InputStream in = Files.newInputStream(directory.scratch()))
        {
            AnnouncementLog.read(in, frames);
        }
    }

    void clear() throws IOException
    {
        log.clear();
        count = 0;
    }

    @Override
    public void close()
    {
        log.close();
    }
}
