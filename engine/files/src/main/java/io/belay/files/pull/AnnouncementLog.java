package io.belay.files.pull;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.function.Consumer;

import io.belay.fanout.ReadPosition;
import io.belay.files.store.FileRange;
import io.belay.wire.Crc32c;
import io.belay.wire.Defect;
import io.belay.wire.Entry;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.collections.MutableLong;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A local file that contains the frames of the files market, each with a length prefix. The log lets a machine know all
 * announcements regardless of the node's retention, and serve them to a new machine. The file is not fsynced, because lost frames
 * are read from the market again.
 */
public final class AnnouncementLog implements AutoCloseable
{
    private static final int ENTRY_LENGTH_MAX = 2 << 20;

    private final FileChannel channel;
    private ReadPosition position = ReadPosition.BEGINNING;
    private long length;

    /**
     * Opens the log for writing. The caller must hold the lock on the files directory.
     *
     * @param directory  the files directory.
     * @param entries receives each frame that is already in the log.
     */
    public AnnouncementLog(final Path directory, final Consumer<DirectBuffer> entries) throws IOException
    {
        channel = FileChannel.open(fileIn(directory), StandardOpenOption.CREATE, StandardOpenOption.READ,
            StandardOpenOption.WRITE);
        read(new FileRange(channel, 0, Long.MAX_VALUE, false), (entry) ->
        {
            entries.accept(entry);
            advance(entry);
        });
        channel.truncate(length);
    }

    /** Returns the path of the log in a files directory. */
    public static Path fileIn(final Path directory)
    {
        return directory.resolve(Announcement.STATE_DIRECTORY).resolve("announcements");
    }

    /**
     * Replays the log in a files directory and returns the resulting manifest. Processes that do not hold the lock may call this.
     */
    public static Manifest manifestIn(final Path directory) throws IOException
    {
        final Manifest manifest = new Manifest();
        try (InputStream in = Files.newInputStream(fileIn(directory)))
        {
            read(in, (entry) -> Optional.ofNullable(Announcement.of(entry)).ifPresent(manifest::apply));
        }
        catch (final NoSuchFileException ignore)
        {
            // No downloader has run in this directory yet.
        }

        return manifest;
    }

    /**
     * Copies the log in a files directory, which may be written concurrently. The copy may end with an incomplete frame, which
     * readers ignore.
     *
     * @return the txid of the last complete frame in the copy, or 0 if there is none.
     */
    public static long copy(final Path directory, final Path target) throws IOException
    {
        Files.copy(fileIn(directory), target, StandardCopyOption.REPLACE_EXISTING);
        final MutableLong txid = new MutableLong();
        try (InputStream in = Files.newInputStream(target))
        {
            read(in, (entry) -> txid.set(Entry.txid(entry, 0)));
        }

        return txid.get();
    }

    /** Passes each frame of a log to the consumer, and stops at the first incomplete or corrupt frame. */
    public static void read(final InputStream log, final Consumer<DirectBuffer> entries) throws IOException
    {
        final InputStream in = new BufferedInputStream(log);
        final Crc32c crc = new Crc32c();
        for (byte[] head = in.readNBytes(Integer.BYTES); Integer.BYTES == head.length; head = in.readNBytes(Integer.BYTES))
        {
            final int length = ByteBuffer.wrap(head).order(LITTLE_ENDIAN).getInt();
            final UnsafeBuffer entry = new UnsafeBuffer(in.readNBytes(Math.max(0, Math.min(length, ENTRY_LENGTH_MAX))));
            if (length != entry.capacity() || Defect.NONE != Entry.check(entry, 0, length) || !crc.matches(entry, 0, length))
            {
                return;
            }

            entries.accept(entry);
        }
    }

    /** Returns the position of the last frame in the log. */
    public ReadPosition position()
    {
        return position;
    }

    /** Appends a complete frame entry, which spans the whole buffer. A failed append leaves the log's position unchanged. */
    public void append(final DirectBuffer entry) throws IOException
    {
        final ByteBuffer bytes = ByteBuffer.allocate(Integer.BYTES + entry.capacity()).order(LITTLE_ENDIAN);
        entry.getBytes(0, bytes.putInt(0, entry.capacity()).array(), Integer.BYTES, entry.capacity());
        while (bytes.hasRemaining())
        {
            channel.write(bytes, length + bytes.position());
        }

        advance(entry);
    }

    private void advance(final DirectBuffer entry)
    {
        length += Integer.BYTES + entry.capacity();
        position = new ReadPosition(Entry.epoch(entry, 0), Entry.position(entry, 0), Entry.txid(entry, 0), Entry.hlc(entry, 0));
    }

    /** Empties the log, for example because the market's history has diverged from it. */
    public void clear() throws IOException
    {
        channel.truncate(0);
        length = 0;
        position = ReadPosition.BEGINNING;
    }

    @Override
    public void close()
    {
        CloseHelper.quietClose(channel);
    }
}
