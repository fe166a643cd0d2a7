package io.belay.files.store;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.function.Consumer;

/**
 * Keeps segments and snapshots by name: the storage seam of the cold tier. An object is wholly there or not at all, and never
 * changes. Of one thread, which each call may block. After {@link #close} each one is refused.
 * <p>
 * A name has parts of ASCII letters, digits and {@code ._-} with a slash between them; no part begins with a dot. Its
 * {@code toString} says where the store is, for people.
 */
public interface SegmentStore extends AutoCloseable
{
    /** In place of a length. */
    long TO_THE_END = Long.MAX_VALUE;

    /**
     * @return peer, folder or s3.
     */
    String type();

    /**
     * Looks whether the store can be used. Idempotent.
     *
     * @throws IOException that says what is wrong, where, and what to do.
     */
    void init() throws IOException;

    /**
     * @param prefix that names begin with: empty, or ending with a slash.
     * @param after  only names that sort behind this one; may be empty.
     * @return all such objects, sorted by name. One that was written or deleted a moment ago may not show as yet.
     */
    List<StoredObject> list(String prefix, String after) throws IOException;

    /** Like {@link #list} from the beginning, but in any order, so that a store need not hold the whole listing. */
    default void scan(final String prefix, final Consumer<StoredObject> consumer) throws IOException
    {
        list(prefix, "").forEach(consumer);
    }

    /**
     * @param name   of an object.
     * @param offset of the first byte wanted; at or behind the end there are none.
     * @param length how many at the most, or {@link #TO_THE_END}.
     * @return the bytes; the caller closes it. It fails rather than end early.
     * @throws NoSuchFileException when there is no such object.
     */
    InputStream open(String name, long offset, long length) throws IOException;

    /**
     * Writes an object unless there is one of that name. It is durable on return.
     *
     * @return false when there is one, which may be from an earlier attempt whose answer was lost.
     */
    boolean write(String name, Content content) throws IOException;

    /** What is not there is no error. */
    void delete(String name) throws IOException;

    @Override
    void close();

    /** Whether a text is a name. What else is found in a store is passed over. */
    static boolean isName(final String text)
    {
        return text.length() <= 512 && text.matches("[\\w-][\\w.-]*+(/[\\w-][\\w.-]*+)*+");
    }
}
