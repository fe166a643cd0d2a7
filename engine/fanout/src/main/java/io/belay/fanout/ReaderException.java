package io.belay.fanout;

import java.util.Collection;
import java.util.Comparator;

import io.belay.support.api.PublicApi;

/**
 * Thrown when a {@link BelayReader} cannot connect or continue. {@link #code()} classifies the failure, and the message describes
 * the remedy. A reader that throws from a poll has skipped no frame, so its {@linkplain BelayReader#positions() positions} remain
 * accurate. It must still be closed.
 */
@PublicApi
public final class ReaderException extends RuntimeException
{
    private static final long serialVersionUID = 1L;

    private final Code code;
    private final String market;

    /** The kinds of failure. */
    public enum Code
    {
        /**
         * No readable node uses the media driver, the requested node does not, no server responds, or a remote reader's media
         * driver is unavailable.
         */
        NO_NODE,
        /** The node has no market with that name, or all of the selected markets have been deleted. */
        UNKNOWN_MARKET,
        /**
         * Retention has deleted the next frame. Restart from a snapshot, or set an
         * {@linkplain BelayReader.Context#archive archive}.
         */
        RETIRED,
        /**
         * The log has diverged: frames that were read are no longer in the market, because an operator accepted their loss or the
         * market was recreated on empty disks. The application must undo their effects.
         */
        ANOTHER_HISTORY,
        /** The positions file is invalid, is in use, or cannot be read or written. */
        NO_POSITIONS,
        /**
         * The directory for the reader's own journal belongs to something else, is in use, cannot be written, or is on a full
         * disk.
         */
        NO_JOURNAL,
        /** A journal or the archive is corrupt or cannot be read. */
        DAMAGED,
        /** Another reader with the same name has replaced this one at the server. */
        REPLACED,
        /** Another local reader has the same name, the server has reached its limit of readers, or the request was invalid. */
        REFUSED,
        /** The thread was interrupted while the reader was connecting. Its interrupt flag is still set. */
        INTERRUPTED
    }

    ReaderException(final Code code, final String message)
    {
        this(code, message, null);
    }

    ReaderException(final Code code, final String message, final Throwable cause)
    {
        this(code, "", message, cause);
    }

    ReaderException(final Code code, final String market, final String message, final Throwable cause)
    {
        super(message, cause);
        this.code = code;
        this.market = market;
    }

    static ReaderException interrupted(final Throwable cause)
    {
        return new ReaderException(Code.INTERRUPTED, "thread '" + Thread.currentThread().getName() + "' was interrupted", cause);
    }

    /** Returns whether a connected reader should simply try again at its next poll. */
    boolean isTransient()
    {
        return Code.NO_NODE == code || Code.INTERRUPTED == code;
    }

    /** Creates an error about one market. The message starts with the market's name, which {@link #fromServer} relies on. */
    static ReaderException of(final Code code, final String market, final String detail)
    {
        return new ReaderException(code, market, prefix(market) + detail, null);
    }

    /**
     * Creates an error from a server's response. For servers of every version, only the message's prefix identifies the market.
     */
    static ReaderException fromServer(final Code code, final String text, final Collection<String> markets)
    {
        return new ReaderException(code, markets.stream().filter((market) -> text.startsWith(prefix(market)))
            .max(Comparator.comparingInt(String::length)).orElse(""), text, null);
    }

    private static String prefix(final String market)
    {
        return "market '" + market + "' ";
    }

    /**
     * Returns the market that a {@link Code#RETIRED} error concerns.
     *
     * @return the market's name; empty for other codes, or if the error is not specific to one market.
     */
    public String market()
    {
        return Code.RETIRED == code ? market : "";
    }

    /** Returns the market whose position is unavailable because of retention or a diverged log; empty if unknown. */
    String affectedMarket()
    {
        return market;
    }

    /**
     * Returns the kind of failure.
     *
     * @return the code, never null.
     */
    public Code code()
    {
        return code;
    }
}
