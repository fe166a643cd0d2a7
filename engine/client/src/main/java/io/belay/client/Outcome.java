package io.belay.client;

import io.belay.support.api.PublicApi;

/**
 * The result of one append: {@linkplain OutcomeKind DURABLE, REFUSED or UNKNOWN}. Match it to its append by
 * {@link #clientSequence()}, since outcomes do not always arrive in the order of the appends. {@link #txid()}, {@link #epoch()}
 * and {@link #hlc()} are meaningful only for a durable outcome.
 * <p>
 * The instance passed to an {@link OutcomeHandler} is reused, and is valid only during that call. Use {@link #copy} to keep it. A
 * copy never changes, and can be passed to other threads.
 * <p>
 * The methods whose names end in {@code TimeNs} return {@link System#nanoTime()} values, which are comparable between the
 * processes of one machine, or 0 for a stage that was not reached. The times of an owner on another machine are translated to the
 * local clock, assuming equal network delay in both directions.
 */
@PublicApi
public final class Outcome
{
    private Market market;
    private long clientSequence;
    private OutcomeKind kind = OutcomeKind.UNKNOWN;
    private RefusalCode code = RefusalCode.NONE;
    private int w;
    private long epoch;
    private long txid;
    private long hlc;
    private long appendTimeNs;
    private long ownerTimeNs;
    private long walTimeNs;
    private long journalTimeNs;
    private long standbyTimeNs;
    private long outcomeTimeNs;
    private long receiveTimeNs;
    private boolean repeated;

    Outcome()
    {
    }

    Outcome begin(
        final Market ofMarket,
        final long sequence,
        final OutcomeKind outcomeKind,
        final RefusalCode refusalCode,
        final long appendedNs,
        final long receivedNs)
    {
        market = ofMarket;
        clientSequence = sequence;
        kind = outcomeKind;
        code = refusalCode;
        appendTimeNs = appendedNs;
        receiveTimeNs = receivedNs;
        repeated = false;
        numbers(0, 0, 0, 0);

        return times(0, 0, 0, 0, 0);
    }

    /** Turns a refusal into UNKNOWN, because an earlier attempt may have been appended. The refusal code is kept. */
    void markUnknown()
    {
        kind = OutcomeKind.UNKNOWN;
    }

    Outcome numbers(final int replicas, final long ofEpoch, final long ofTxid, final long timestamp)
    {
        w = replicas;
        epoch = ofEpoch;
        txid = ofTxid;
        hlc = timestamp;

        return this;
    }

    Outcome repeated(final boolean value)
    {
        repeated = value;

        return this;
    }

    Outcome times(
        final long ownerNs, final long walNs, final long journalNs, final long standbyNs, final long outcomeNs)
    {
        ownerTimeNs = ownerNs;
        walTimeNs = walNs;
        journalTimeNs = journalNs;
        standbyTimeNs = standbyNs;
        outcomeTimeNs = outcomeNs;

        return this;
    }

    /** Translates a remote owner's times to the local clock, by centring its processing time within the client's round trip. */
    void translateTimes()
    {
        final long networkNs = receiveTimeNs - appendTimeNs - (outcomeTimeNs - ownerTimeNs);
        final long clockOffsetNs = ownerTimeNs - appendTimeNs - networkNs / 2;
        times(
            ownerTimeNs - clockOffsetNs,
            0 == walTimeNs ? 0 : walTimeNs - clockOffsetNs,
            0 == journalTimeNs ? 0 : journalTimeNs - clockOffsetNs,
            0 == standbyTimeNs ? 0 : standbyTimeNs - clockOffsetNs,
            outcomeTimeNs - clockOffsetNs);
    }

    /**
     * Copies this outcome, so that it can be used after the handler returns.
     *
     * @return a new instance that the client never modifies.
     */
    public Outcome copy()
    {
        return new Outcome()
            .begin(market, clientSequence, kind, code, appendTimeNs, receiveTimeNs)
            .repeated(repeated)
            .numbers(w, epoch, txid, hlc)
            .times(ownerTimeNs, walTimeNs, journalTimeNs, standbyTimeNs, outcomeTimeNs);
    }

    /**
     * Returns the market of the append.
     *
     * @return the market, which remains subject to its client's threading rules.
     */
    public Market market()
    {
        return market;
    }

    /**
     * Returns the client sequence that identifies the append, and that {@link Market#retry} needs.
     *
     * @return the value that {@link Market#append} or {@link Market#claim} returned; 0 if {@link Market#appendAndAwait} could not
     *         send anything.
     */
    public long clientSequence()
    {
        return clientSequence;
    }

    /**
     * Returns whether a retry was deduplicated. In that case {@link #hlc()} may be 0, because an owner forgets a frame's
     * timestamp once it has sent the first outcome.
     *
     * @return true if an earlier attempt had already appended the frame.
     */
    public boolean isRepeated()
    {
        return repeated;
    }

    /**
     * Returns whether the append is durable, refused or unknown.
     *
     * @return the kind of outcome, never null.
     */
    public OutcomeKind kind()
    {
        return kind;
    }

    /**
     * Returns whether the frame is fsynced on {@link #w()} replicas, which is only one while the market runs degraded.
     *
     * @return true if the kind is {@link OutcomeKind#DURABLE}.
     */
    public boolean isDurable()
    {
        return OutcomeKind.DURABLE == kind;
    }

    /**
     * Returns whether this attempt was certainly not appended. After a {@link Market#retry}, an earlier attempt may have been.
     *
     * @return true if the kind is {@link OutcomeKind#REFUSED}.
     */
    public boolean isRefused()
    {
        return OutcomeKind.REFUSED == kind;
    }

    /**
     * Returns whether the frame may or may not have been appended. {@link Market#retry} resolves this.
     *
     * @return true if the kind is {@link OutcomeKind#UNKNOWN}.
     */
    public boolean isUnknown()
    {
        return OutcomeKind.UNKNOWN == kind;
    }

    /**
     * Returns the reason for a refusal. An UNKNOWN outcome can also have a code, for example if a resend was refused while an
     * earlier attempt is in doubt.
     *
     * @return the reason, or {@link RefusalCode#NONE}.
     */
    public RefusalCode code()
    {
        return code;
    }

    /**
     * Returns W, the number of replicas that had to fsync the frame before it was acknowledged.
     *
     * @return 2 normally; 1 while the market runs degraded, as after a failover; 0 if the append is not durable.
     */
    public int w()
    {
        return w;
    }

    /**
     * Returns the epoch in which the frame was assigned its txid. An epoch identifies one term of one owner, and increases with
     * every change or restart of the owner.
     *
     * @return the epoch: a counter in the high 48 bits, and a node id in the low 16 bits.
     */
    public long epoch()
    {
        return epoch;
    }

    /**
     * Returns the frame's number in its market. Txids start at 1, have no gaps, and are the same on every node.
     *
     * @return the txid.
     */
    public long txid()
    {
        return txid;
    }

    /**
     * Returns the frame's hybrid logical clock timestamp. Timestamps always increase within a market, so after a change of owner
     * they may run a few seconds ahead of the wall clock until it catches up.
     *
     * @return milliseconds since the Unix epoch in the high 48 bits, and a counter in the low 16 bits.
     */
    public long hlc()
    {
        return hlc;
    }

    /**
     * Returns when the application made the append.
     *
     * @return the time in nanoseconds.
     */
    public long appendTimeNs()
    {
        return appendTimeNs;
    }

    /**
     * Returns when the owner received the append.
     *
     * @return the time in nanoseconds, or 0.
     */
    public long ownerTimeNs()
    {
        return ownerTimeNs;
    }

    /**
     * Returns when the owner had written the frame to its replication stream.
     *
     * @return the time in nanoseconds, or 0.
     */
    public long walTimeNs()
    {
        return walTimeNs;
    }

    /**
     * Returns when the owner learned that its local journal had fsynced the frame.
     *
     * @return the time in nanoseconds, or 0.
     */
    public long journalTimeNs()
    {
        return journalTimeNs;
    }

    /**
     * Returns when the owner learned that the standby had fsynced the frame.
     *
     * @return the time in nanoseconds; 0 at W=1.
     */
    public long standbyTimeNs()
    {
        return standbyTimeNs;
    }

    /**
     * Returns when the owner sent the outcome.
     *
     * @return the time in nanoseconds, or 0.
     */
    public long outcomeTimeNs()
    {
        return outcomeTimeNs;
    }

    /**
     * Returns when the client received the outcome, or generated it after a timeout or a lost connection.
     *
     * @return the time in nanoseconds.
     */
    public long receiveTimeNs()
    {
        return receiveTimeNs;
    }

    @Override
    public String toString()
    {
        return kind + (RefusalCode.NONE == code ? "" : " " + code) + " market=" +
            (null == market ? "?" : market.name()) + " clientSequence=" + clientSequence + " txid=" + txid + " w=" + w +
            (RefusalCode.NOT_OWNER == code && null != market && !market.ownerName().isEmpty() ?
                "; node '" + market.ownerName() + "' owns the market now" : "");
    }
}
