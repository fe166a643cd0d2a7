package io.belay.journal;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.nio.ByteBuffer;

import io.belay.support.api.Internal;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A snapshot without application state, for a market whose first frames are lost, or have expired in a plain stream. An empty
 * standby can only catch up from the first frame or from a snapshot, so such a market needs one.
 * <p>
 * The content is a fixed text, which identifies the placeholder and which no application mistakes for an empty state. Stored
 * snapshots depend on that text: never change it.
 */
@Internal
public final class PlaceholderSnapshot
{
    private static final byte[] CONTENT =
        "Belay placeholder, not application state: the frames up to this txid were lost.\n".getBytes(US_ASCII);
    private static final Sha256 SHA256 = Sha256.digest(ByteBuffer.wrap(CONTENT));

    private PlaceholderSnapshot()
    {
    }

    /**
     * Returns whether a snapshot whose content has this digest is a placeholder.
     */
    public static boolean isPlaceholder(final Sha256 sha256)
    {
        return SHA256.equals(sha256);
    }

    /**
     * Creates the header of a placeholder. It has no deduplication table, so the market refuses fixed client ids.
     *
     * @param numbers the state of the market at the last lost entry.
     * @param chain   the epochs up to that entry, as far as they are known.
     * @return the header.
     */
    public static SnapshotHead head(final SnapshotHead.Numbers numbers, final EpochChain chain)
    {
        return new SnapshotHead(numbers, chain, chain.size(), new byte[0], CONTENT.length, SHA256);
    }

    /**
     * Creates the header of a placeholder with a deduplication table.
     *
     * @param history supplies the table, without its entries after the placeholder.
     */
    public static SnapshotHead head(final SnapshotHead.Numbers numbers, final EpochChain chain, final MarketHistory history)
    {
        // After a recovery to an earlier time, the later txids belong to other frames.
        final MarketHistory copy = history.copy();
        for (final ClientWindow client : copy.currentClients().clientsInOrder())
        {
            client.limitDropped(numbers.txid());
        }

        return new SnapshotHead(
            numbers, chain, chain.size(), copy.clientsAsOf(numbers.position(), numbers.txid()), CONTENT.length, SHA256);
    }

    /**
     * Creates the header of a placeholder for entries that retention has deleted, with their deduplication table.
     *
     * @param entries the result of {@link SnapshotHead#ofEntries}.
     */
    public static SnapshotHead head(final SnapshotHead entries)
    {
        return entries.with(CONTENT.length, SHA256);
    }

    /** Returns the bytes that follow the header. */
    public static byte[] content()
    {
        return CONTENT.clone();
    }

    /**
     * Stores a placeholder durably.
     *
     * @param store the node's snapshot store.
     * @param head  the result of {@link #head}.
     */
    public static void store(final SnapshotStore store, final SnapshotHead head)
    {
        try (SnapshotWriter writer = store.begin(head, CONTENT.length))
        {
            writer.write(new UnsafeBuffer(CONTENT), 0, CONTENT.length);
            writer.commit(SHA256);
        }
    }
}
