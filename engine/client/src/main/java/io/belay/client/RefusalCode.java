package io.belay.client;

import io.belay.support.api.PublicApi;

/**
 * The reason why a node refused an append or another request; see {@link Outcome#code()}.
 * <p>
 * The codes marked <em>transient</em> mean that the same append may succeed a moment later, possibly on another node.
 * {@link Market#appendAndAwait} and a client with a {@linkplain BelayClient.Context#resendBufferLength resend buffer} try again
 * automatically after these. They treat all other codes as permanent.
 */
@PublicApi
public enum RefusalCode
{
    /** No refusal occurred. */
    NONE(0),
    /** The node has no market with that name or id, or the market has been deleted. */
    UNKNOWN_MARKET(1),
    /** The node does not own the market. Transient: the client looks for the new owner while it is polled. */
    NOT_OWNER(2),
    /** The frame is longer than the node's {@code belay.frame.length.max} allows. */
    FRAME_TOO_LONG(3),
    /** The client has too many appends in flight. Transient. */
    WINDOW_FULL(4),
    /**
     * Fewer than W replicas are available, for example because the standby is down and the market may not run degraded.
     * Transient.
     */
    NO_QUORUM(5),
    /** The owner's journal cannot store entries, because its disk is full or stalled, or an fsync has failed. Transient. */
    JOURNAL_UNAVAILABLE(6),
    /** The request was malformed or inconsistent. */
    BAD_REQUEST(7),
    /** The node does not recognise the client's session. */
    UNKNOWN_SESSION(8),
    /** The node does not support this client's protocol version. Upgrade the node. */
    UNSUPPORTED_VERSION(9),
    /** The node is shutting down. Transient. */
    CLOSING(10),
    /** The node has reached its limit of client sessions. */
    SESSIONS_EXHAUSTED(11),
    /**
     * The sequence is older than the market's deduplication table reaches. The frame may have been appended; only reading the
     * market can tell.
     */
    TOO_OLD(12),
    /** The sequence was already appended with different bytes. Either the retry differs, or two processes share a client id. */
    OTHER_CONTENT(13),
    /** The owner's clock has reached the committed upper bound for timestamps, and the bound cannot be renewed yet. Transient. */
    CLOCK_CEILING(14),
    /**
     * A later process with the same client id has fenced this one. With REFUSED, that process has appended to the market. With
     * UNKNOWN, it has sent the same append and receives the outcome.
     */
    CLIENT_REPLACED(15),
    /**
     * The market's deduplication table no longer contains this client id, although the client may have appended before. Connect
     * without a fixed client id, so that the library chooses a new one.
     */
    CLIENT_FORGOTTEN(16),
    /**
     * The append is out of order: it would have overtaken an earlier append of this client that was refused, or a later append
     * has already been accepted. Transient: send the appends again in order.
     */
    OUT_OF_TURN(17),
    /**
     * An earlier process with the same client id used the sequence after this client had learned which sequences were in use.
     * With REFUSED, append the frame again as a new append; {@link Market#appendAndAwait} does so automatically, but the resend
     * buffer does not. With UNKNOWN, an earlier attempt is in doubt, and retrying cannot resolve it.
     */
    SEQUENCE_USED(18),
    /** The client's secret is limited to other markets. */
    FORBIDDEN(19),
    /** The market has been closed, and will never accept an append again. */
    MARKET_CLOSED(20),
    /** A newer node sent a code that this version of the client does not know. */
    UNRECOGNIZED(-1);

    private static final RefusalCode[] BY_WIRE_VALUE = new RefusalCode[21];

    private final int wireValue;

    static
    {
        for (final RefusalCode code : values())
        {
            if (code.wireValue >= 0)
            {
                BY_WIRE_VALUE[code.wireValue] = code;
            }
        }
    }

    RefusalCode(final int wireValue)
    {
        this.wireValue = wireValue;
    }

    /** Returns whether the same append may be accepted a moment later, by this node or another. */
    boolean isTransient()
    {
        return switch (this)
        {
            case NOT_OWNER, WINDOW_FULL, NO_QUORUM, JOURNAL_UNAVAILABLE, CLOSING, CLOCK_CEILING, OUT_OF_TURN, SEQUENCE_USED ->
                true;
            default -> false;
        };
    }

    static RefusalCode of(final int wireValue)
    {
        return wireValue < BY_WIRE_VALUE.length ? BY_WIRE_VALUE[wireValue] : UNRECOGNIZED;
    }
}
