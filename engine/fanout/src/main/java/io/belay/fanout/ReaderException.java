package io.belay.fanout;

import java.util.Collection;
import java.util.Comparator;

/** What a reader could not do. The message says what to do about it. */
public final class ReaderException extends RuntimeException
{
    private static final long serialVersionUID = 1L;

    private final Code code;
    private final String market;

    /** Kinds of failure. */
    public enum Code
    {
        /** No node that shows its log uses the media driver, or not the one asked for. */
        NO_NODE,
        /** The node does not keep the market. */
        UNKNOWN_MARKET,
        /** Retention has deleted what comes next: begin with a snapshot. */
        RETIRED,
        /** What was read is no part of the market any more: an operator has accepted its loss, or it has begun anew. */
        ANOTHER_HISTORY,
        /** The file that keeps positions is another one, is in use, or cannot be read or written. */
        NO_POSITIONS,
        /** The reader's own journal is a node's or another history's, is in use, or finds no room on its disk. */
        NO_JOURNAL,
        /** The journal cannot be read. */
        DAMAGED,
        /** Another reader of the same name has taken this one's place at the server. */
        REPLACED,
        /** The name is that of another reader; or the server has too many readers, or cannot read what was asked. */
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

    /** Whether a reader that is connected should simply try again at its next poll. */
    boolean isTransient()
    {
        return Code.NO_NODE == code || Code.INTERRUPTED == code;
    }

    /** About one market, with whose name the text begins. */
    static ReaderException of(final Code code, final String market, final String words)
    {
        return new ReaderException(code, market, beginning(market) + words, null);
    }

    /** As a server of any version tells it: only the beginning of its text says which of the markets is meant. */
    static ReaderException told(final Code code, final String text, final Collection<String> markets)
    {
        return new ReaderException(code, markets.stream().filter((market) -> text.startsWith(beginning(market)))
            .max(Comparator.comparingInt(String::length)).orElse(""), text, null);
    }

    private static String beginning(final String market)
    {
        return "market '" + market + "' ";
    }

    /**
     * @return name of the market whose next entry a node has retired; else empty.
     */
    public String market()
    {
        return Code.RETIRED == code ? market : "";
    }

    /** In which the reader's place is gone, by retention or by another history; empty when that is not known. */
    String goneMarket()
    {
        return market;
    }

    /**
     * @return kind of failure.
     */
    public Code code()
    {
        return code;
    }
}
