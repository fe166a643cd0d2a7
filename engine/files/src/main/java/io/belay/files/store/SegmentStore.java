package io.belay.files.store;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.function.Consumer;

import io.belay.support.api.PublicApi;

/**
 * A client of the object store that contains a cold tier's segments, snapshots and published files. Objects are written
 * atomically and are immutable. Obtain an instance from {@link io.belay.files.ColdTier#open()}:
 * <pre>{@code
 * try (SegmentStore store = ColdTier.of("/mnt/backup", Map.of(), System.getenv()).open())
 * {
 *     store.init();
 *     for (final StoredObject object : store.list("", ""))
 *     {
 *         System.out.println(object.name() + " " + object.length());
 *     }
 * }
 * }</pre>
 * <p>
 * An object name consists of components separated by slashes. A component contains only ASCII letters, digits and {@code ._-},
 * and does not start with a dot. {@code toString} returns the location of the object store for use in messages.
 * <p>
 * Instances are not thread-safe, and every method that accesses objects may block on the disk or the network. Such a method
 * throws {@link StoreUnavailableException} for a transient outage, {@link AccessRefusedException} for a rejection that needs an
 * operator, and an {@link IOException} after {@link #close}.
 */
@PublicApi
public interface SegmentStore extends AutoCloseable
{
    /** The length to pass to {@link #open} in order to read to the end of an object. */
    long TO_THE_END = Long.MAX_VALUE;

    /**
     * Returns the kind of object store.
     *
     * @return {@code peer}, {@code folder} or {@code s3}.
     */
    String type();

    /**
     * Checks that the object store is reachable and usable. Idempotent. Does not test write permission.
     *
     * @throws IOException if the object store is unusable. The message states the location, the problem and the remedy.
     */
    void init() throws IOException;

    /**
     * Lists objects. A very recent write or delete may not be reflected yet.
     *
     * @param prefix the prefix of the names to list: either empty, or ending with a slash.
     * @param after  only names that sort after this one are listed; empty to list from the beginning.
     * @return all matching objects, sorted by name.
     * @throws IOException if the objects cannot be listed.
     */
    List<StoredObject> list(String prefix, String after) throws IOException;

    /**
     * Lists objects like {@link #list}, but in any order, so that an implementation need not keep the whole listing in memory.
     *
     * @param prefix   the prefix of the names to list: either empty, or ending with a slash.
     * @param consumer receives each object on the calling thread.
     * @throws IOException if the objects cannot be listed.
     */
    default void scan(final String prefix, final Consumer<StoredObject> consumer) throws IOException
    {
        list(prefix, "").forEach(consumer);
    }

    /**
     * Opens a byte range of an object for reading.
     *
     * @param name   the name of the object.
     * @param offset the offset of the first byte. At or beyond the end of the object, the stream is empty.
     * @param length the maximum number of bytes to read, or {@link #TO_THE_END}.
     * @return a stream that the caller must close. If the transfer fails, the stream throws instead of ending early.
     * @throws NoSuchFileException if the object does not exist.
     * @throws IOException if the object cannot be read.
     */
    InputStream open(String name, long offset, long length) throws IOException;

    /**
     * Writes an object unless one with that name exists. Blocks until the object is durable.
     *
     * @param name    the name of the object; see {@link #isName}.
     * @param content the bytes to write, which may be read more than once during the call.
     * @return true if the object was written; false if it already existed, possibly from an earlier attempt whose response was
     *         lost.
     * @throws IOException if the write fails. The object may or may not have been written.
     */
    boolean write(String name, Content content) throws IOException;

    /**
     * Deletes an object. Does nothing if the object does not exist.
     *
     * @param name the name of the object.
     * @throws IOException if the object cannot be deleted.
     */
    void delete(String name) throws IOException;

    /** Releases the resources of this client. The stored objects are not affected. Idempotent. */
    @Override
    void close();

    /**
     * Checks the syntax of an object name, which has at most 512 characters. Listings skip anything whose name is invalid.
     *
     * @param text the text to check.
     * @return whether the text is a valid object name.
     */
    static boolean isName(final String text)
    {
        return text.length() <= 512 && text.matches("[\\w-][\\w.-]*+(/[\\w-][\\w.-]*+)*+");
    }
}
