package io.belay.journal.tools;

import java.util.List;
import java.util.Map;

import io.belay.support.api.PublicApi;

/**
 * Receives the frames of {@code belay replay} in journal order. Control entries and superseded frames are omitted. A
 * {@link ReplayTargetProvider} creates the target.
 * <p>
 * All methods are called on one thread, so an implementation need not be thread-safe. A method that blocks delays the replay and
 * its response to Ctrl-C.
 * <p>
 * This target adds up the payload lengths:
 * <pre>{@code
 * public final class SizeTarget implements ReplayTarget
 * {
 *     private long bytes;
 *
 *     public boolean onFrame(ReplayFrame frame)
 *     {
 *         bytes += frame.payloadLength();
 *         return true;
 *     }
 *
 *     public List<Map<String, Object>> results()
 *     {
 *         return List.of(Map.of("payloadBytes", bytes));
 *     }
 *
 *     public void close()
 *     {
 *     }
 * }
 * }</pre>
 */
@PublicApi
public interface ReplayTarget extends AutoCloseable
{
    /**
     * Processes one frame. Implementations should not allocate in the steady state.
     *
     * @param frame the frame. The frame and its buffer are valid only during this call.
     * @return true if the frame was accepted, or false to apply back pressure. The same frame is then offered again, before any
     *         other.
     * @throws CommandException if the frame can never be accepted; this ends the replay.
     */
    boolean onFrame(ReplayFrame frame) throws CommandException;

    /**
     * Writes out any buffered frames. Called before a paced replay waits for the next frame, and after the last frame. The
     * default does nothing.
     *
     * @throws CommandException if the frames cannot be written; this ends the replay.
     */
    default void flush() throws CommandException
    {
    }

    /**
     * Returns the results to print after the last frame. Not called if the replay was interrupted or the target threw an
     * exception.
     *
     * @return one map of field names to values for each output line; by default, none. A {@link Number} is printed as a
     *         {@code long}, and any other value as text.
     */
    default List<Map<String, Object>> results()
    {
        return List.of();
    }

    /** Releases the target's resources. Called once when the replay ends, also after a failure. */
    @Override
    void close();
}
