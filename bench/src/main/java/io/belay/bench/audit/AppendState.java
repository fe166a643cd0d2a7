package io.belay.bench.audit;

/**
 * The outcome of an append, as far as its trading process knows it.
 */
public enum AppendState
{
    /** No outcome has arrived yet, or the process died before one did. The frame may or may not be in the journal. */
    IN_FLIGHT(0),
    /** The append was acknowledged. */
    DURABLE(1),
    /** The append was refused, so the frame must not be in the journal. */
    REFUSED(2),
    /** The outcome is unknown. The frame may or may not be in the journal. */
    UNKNOWN(3),
    /** A valid append was refused permanently, which means that the market's deduplication state is lost or wrong. */
    DISOWNED(4);

    private static final AppendState[] BY_CODE = {IN_FLIGHT, DURABLE, REFUSED, UNKNOWN, DISOWNED};

    private final int code;

    AppendState(final int code)
    {
        this.code = code;
    }

    int code()
    {
        return code;
    }

    /** Returns whether the outcome is still undecided, so that the append must be retried. */
    public boolean isPending()
    {
        return IN_FLIGHT == this || UNKNOWN == this;
    }

    static AppendState of(final int code)
    {
        return BY_CODE[code];
    }
}
