package io.belay.client;

import io.belay.support.api.PublicApi;
import io.belay.support.thread.CallGuard;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * A handle for appending to one market, that is, to one replicated log. Obtain it from {@link BelayClient#market}. The handle
 * follows the market's owner, stays valid until its client is closed, and need not be closed itself.
 * <p>
 * There are three ways to append:
 * <ul>
 * <li>{@link #append} copies the bytes and returns immediately. The result goes to the client's {@link OutcomeHandler}.</li>
 * <li>{@link #claim} does the same, but lets the application encode directly into the transport's buffer.</li>
 * <li>{@link #appendAndAwait} blocks until the outcome is known, and returns it.</li>
 * </ul>
 * <pre>{@code
 * Market market = client.market("BTC-USD");
 * long sequence;
 * while (Market.TRY_LATER == (sequence = market.append(order, 0, order.capacity())))
 * {
 *     client.await(1_000_000);    // delivers outcomes, which frees the window, and finds a new owner
 * }
 * // A later poll passes an Outcome with clientSequence() == sequence to the outcome handler.
 * }</pre>
 * <p>
 * Each append is identified by its <em>client sequence</em>. The client assigns these in increasing order, from one counter for
 * all its markets. The counter starts at 1, or after the sequences that an earlier process with the same
 * {@linkplain BelayClient.Context#clientId client id} has used. The <em>txid</em>, in contrast, is assigned by the owner and
 * numbers the frames of all clients in one market.
 * <p>
 * Not thread-safe: a market shares the threading rules of its {@link BelayClient}, whose description also explains durability and
 * failover.
 */
@PublicApi
public final class Market
{
    /**
     * Returned instead of a client sequence when nothing was appended, and no outcome will follow. The window, the resend buffer
     * or the stream is full, or the market currently has no owner that can accept the append. Call {@link BelayClient#poll} or
     * {@link BelayClient#await}, then try again; without polling, the condition may never clear.
     */
    public static final long TRY_LATER = -1;

    private final ClientCore clientCore;
    private final CallGuard guard;
    private final String name;
    private final long id;
    private final WeakKey weakKey;
    private final OwnerLocation ownerLocation = new OwnerLocation();
    private final ResendGate resendGate = new ResendGate();
    private long incarnation;
    private long highestDurableSequence;

    Market(final ClientCore clientCore, final String name, final long id)
    {
        this.clientCore = clientCore;
        this.name = name;
        this.id = id;
        weakKey = new WeakKey(id);
        guard = clientCore.guard();
    }

    /** The generated methods of a record would link classes at their first call, which is on the polling thread. */
    record WeakKey(long id)
    {
        @Override
        public boolean equals(final Object other)
        {
            return other instanceof WeakKey key && id == key.id;
        }

        @Override
        public int hashCode()
        {
            return Long.hashCode(id);
        }
    }

    /** Returns the id as an object that lives as long as this one. */
    WeakKey weakKey()
    {
        return weakKey;
    }

    OwnerLocation ownerLocation()
    {
        return ownerLocation;
    }

    ResendGate resendGate()
    {
        return resendGate;
    }

    void onDurable(final long clientSequence)
    {
        highestDurableSequence = Math.max(highestDurableSequence, clientSequence);
    }

    /** Returns whether an owner whose last sequence of this client is the given one lacks an acknowledged append. */
    boolean hasDurableAfter(final long clientSequence)
    {
        return highestDurableSequence > clientSequence;
    }

    /**
     * Returns the number that orders this process among those with the same client id in this market; 0 until one is assigned.
     */
    long incarnation()
    {
        return incarnation;
    }

    /** Records an assigned incarnation. Several nodes may each assign one, and the latest owner's is the highest. */
    void incarnation(final long assigned)
    {
        incarnation = Math.max(incarnation, assigned);
    }

    /**
     * Returns the market's name.
     *
     * @return the name that was passed to {@link BelayClient#market}.
     */
    public String name()
    {
        return name;
    }

    /**
     * Returns the market's 64-bit id.
     *
     * @return the id, which is derived from the name and is the same in every process.
     */
    public long id()
    {
        return id;
    }

    /**
     * Returns the name of the node that was last reported to own the market. During a failover this is still the old owner.
     *
     * @return the node's name; empty if the owner is unknown.
     */
    public String ownerName()
    {
        return ownerLocation.ownerName();
    }

    /**
     * Returns the client sequence that the next append will get if it is accepted. With a fixed
     * {@linkplain BelayClient.Context#clientId client id}, the number is above all that the market has from earlier processes.
     *
     * @return the sequence, or {@link #TRY_LATER} if it is not known until the market has a live owner.
     */
    public long nextSequence()
    {
        final boolean isOutermost = guard.enter();
        try
        {
            return clientCore.nextSequence(this);
        }
        finally
        {
            guard.exit(isOutermost);
        }
    }

    /**
     * Appends a frame without blocking or allocating. A returned sequence promises only that exactly one {@link Outcome} will be
     * passed to the outcome handler during a later {@link BelayClient#poll()}; the frame is not durable before that. With
     * {@link BelayClient.Context#batchAppends}, sending may be deferred until the next poll or flush. May be called from a
     * handler.
     *
     * @param buffer contains the frame's bytes. They are copied, so the buffer can be reused as soon as the call returns.
     * @param offset the index of the first byte in the buffer.
     * @param length the number of bytes, from 0 to {@link BelayClient#frameLengthMax()}.
     * @return the client sequence of the append, or {@link #TRY_LATER}.
     * @throws IllegalArgumentException if the length is negative, or exceeds the maximum or the size of the resend buffer.
     * @throws IllegalStateException if a claim is open on any market of this client.
     * @throws BelayException if nothing was appended because the market has had no owner for the outcome timeout
     *         ({@code NODE_LOST}), its owner is out of reach ({@code NOT_OWNER}), this client is fenced ({@code REPLACED}), or
     *         the client is no longer {@linkplain BelayClient#isUsable usable}.
     */
    public long append(final DirectBuffer buffer, final int offset, final int length)
    {
        final boolean isOutermost = guard.enter();
        try
        {
            return clientCore.append(this, buffer, offset, length);
        }
        finally
        {
            guard.exit(isOutermost);
        }
    }

    /**
     * Sends an append again under its original client sequence. Use this after an UNKNOWN outcome, or for an append of an earlier
     * process with the same {@linkplain BelayClient.Context#clientId client id}. Does not block: the outcome is passed to the
     * outcome handler during a later {@link BelayClient#poll()}.
     * <p>
     * Retries are idempotent. If the market already has the append, the outcome is DURABLE with the original txid and
     * {@link Outcome#isRepeated()} is true. Otherwise the frame is appended. This also holds after a change of owner and after a
     * restart of all nodes.
     * <ul>
     * <li><b>A REFUSED retry does not prove that the append is absent,</b> because the first attempt may have been stored. If the
     *     {@linkplain RefusalCode reason is transient}, keep retrying, a few milliseconds apart, until the outcome is DURABLE. Do
     *     not fall back to {@link #append}, which could store the frame twice.</li>
     * <li><b>Retry before appending anything new.</b> A market's deduplication table covers only the last 2,048 appends of a
     *     client, or its window if that is larger, and at most 1,024 clients and, by default, 65,536 appends in total.
     *     Older retries are refused with
     *     {@link RefusalCode#TOO_OLD} or {@link RefusalCode#CLIENT_FORGOTTEN}. After a restart, a new append could also be
     *     assigned a sequence that the earlier process used for an append that never reached the node.</li>
     * <li>To preserve the order of several appends, retry them in ascending sequence and wait for each outcome.</li>
     * </ul>
     * <pre>{@code
     * // The outcome handler adds each outcome.copy() to the queue "outcomes". Nothing else is in flight.
     * Outcome outcome;
     * do
     * {
     *     while (Market.TRY_LATER == market.retry(sequence, order, 0, order.capacity()))
     *     {
     *         client.await(1_000_000);
     *     }
     *     while (null == (outcome = outcomes.poll()))
     *     {
     *         client.await(1_000_000);
     *     }
     *     LockSupport.parkNanos(outcome.isDurable() ? 0 : 5_000_000);
     * }
     * while (!outcome.isDurable() && System.nanoTime() - deadlineNs < 0);
     * }</pre>
     *
     * @param sequence the client sequence of the first attempt.
     * @param buffer   contains the same bytes as the first attempt; different bytes are refused with
     *                 {@link RefusalCode#OTHER_CONTENT}. The buffer can be reused as soon as the call returns.
     * @param offset   the index of the first byte in the buffer.
     * @param length   the number of bytes.
     * @return {@code sequence}, or {@link #TRY_LATER}.
     * @throws IllegalArgumentException if the sequence is less than 1 or still in flight, or the length is out of range.
     * @throws IllegalStateException if a claim is open on any market of this client.
     * @throws BelayException for the same reasons as {@link #append}.
     */
    public long retry(final long sequence, final DirectBuffer buffer, final int offset, final int length)
    {
        final boolean isOutermost = guard.enter();
        try
        {
            return clientCore.retry(this, sequence, buffer, offset, length);
        }
        finally
        {
            guard.exit(isOutermost);
        }
    }

    /**
     * Reserves space for an append that the application encodes directly into the transport's buffer, which saves a copy. Does
     * not block. Write exactly {@code length} bytes to {@link #buffer()} at {@link #offset()}, then promptly call
     * {@link #commit()} or {@link #abort()}. A client has at most one open claim, and cannot append to any market while it is
     * open. Do not block in between: if the media driver is lost, the claimed memory stays mapped only for a thread that does not
     * wait for a lock or a queue, and only if the client has not been given {@linkplain BelayClient.Context#streams streams}.
     * <pre>{@code
     * while (Market.TRY_LATER == market.claim(2 * Long.BYTES))
     * {
     *     client.await(1_000_000);
     * }
     * market.buffer().putLong(market.offset(), price);
     * market.buffer().putLong(market.offset() + Long.BYTES, quantity);
     * market.commit();
     * }</pre>
     *
     * @param length the frame's length in bytes, at most {@link #claimLengthMax()}.
     * @return the client sequence that the append will have when it is committed, or {@link #TRY_LATER} if no claim was opened.
     * @throws IllegalArgumentException if the length is negative, or exceeds the maximum or the size of the resend buffer.
     * @throws IllegalStateException if a claim is already open on any market of this client.
     * @throws BelayException for the same reasons as {@link #append}.
     */
    public long claim(final int length)
    {
        final boolean isOutermost = guard.enter();
        try
        {
            return clientCore.claim(this, length);
        }
        finally
        {
            guard.lendMemory(clientCore.claim().isOpen());
            guard.exit(isOutermost);
        }
    }

    /**
     * Returns the maximum length of a {@link #claim}, which must fit into one Aeron fragment. Use {@link #append} for longer
     * frames.
     *
     * @return the length in bytes; about 1,300 for a {@linkplain BelayClient.Context#remote remote} client.
     */
    public int claimLengthMax()
    {
        return clientCore.claimLengthMax();
    }

    /**
     * Returns the buffer of the open claim. The buffer belongs to the transport: write only the claimed range, and do not access
     * it after {@link #commit()} or {@link #abort()}.
     *
     * @return the buffer in which the claimed range starts at {@link #offset()}.
     * @throws IllegalStateException if no claim is open.
     */
    public MutableDirectBuffer buffer()
    {
        return clientCore.claim().buffer();
    }

    /**
     * Returns where the claimed range starts.
     *
     * @return an index into {@link #buffer()}, valid for the open claim only.
     * @throws IllegalStateException if no claim is open.
     */
    public int offset()
    {
        return clientCore.claim().offset();
    }

    /**
     * Sends the claimed append. Does not block, and does not make the frame durable: the outcome is delivered as for
     * {@link #append}.
     *
     * @throws IllegalStateException if no claim is open on this market.
     * @throws BelayException with the code {@code NODE_LOST} if the stream to the node was lost. Nothing was appended.
     */
    public void commit()
    {
        final boolean isOutermost = guard.enter();
        try
        {
            clientCore.commit(this);
        }
        finally
        {
            guard.lendMemory(clientCore.claim().isOpen());
            guard.exit(isOutermost);
        }
    }

    /**
     * Cancels the open claim without blocking. Nothing is appended, no outcome follows, and the next append reuses the sequence.
     *
     * @throws IllegalStateException if no claim is open on this market.
     * @throws BelayException with the code {@code NODE_LOST} if the stream to the node was lost.
     */
    public void abort()
    {
        final boolean isOutermost = guard.enter();
        try
        {
            clientCore.claim().abort(this);
        }
        finally
        {
            guard.lendMemory(clientCore.claim().isOpen());
            guard.exit(isOutermost);
        }
    }

    /**
     * Appends a frame and blocks until its outcome is known. The outcome is returned, and is not passed to the outcome handler.
     * The outcomes of other appends are passed to the handler during the call. Allocates.
     * <p>
     * Until the {@linkplain BelayClient.Context#outcomeTimeoutNs outcome timeout} expires, this method tries again after back
     * pressure, a {@linkplain RefusalCode transient refusal} or a change of owner. It needs no resend buffer for this, and never
     * stores the frame twice. Between attempts the thread parks, initially for 100 microseconds, doubling up to 50 milliseconds.
     * A permanent refusal ends the call immediately. The last attempt may itself wait for the outcome timeout, so the call takes
     * at most twice that time.
     * <p>
     * If no attempt becomes durable, the result is UNKNOWN if any attempt may have been appended, and otherwise the last refusal.
     * If nothing could be sent at all, the result is REFUSED with {@link RefusalCode#WINDOW_FULL} or
     * {@link RefusalCode#NO_QUORUM}, and its client sequence is 0. Resolve an UNKNOWN outcome with {@link #retry}, not by calling
     * this method again.
     * <p>
     * An interrupt, or a close by another thread, ends the wait. An append that was already sent is then UNKNOWN. If a handler
     * throws, so does this call, and the outcome of an append that may have been stored goes to the outcome handler.
     *
     * @param buffer contains the frame's bytes. They must not change until the call returns; the client does not retain the
     *               buffer.
     * @param offset the index of the first byte in the buffer.
     * @param length the number of bytes, from 0 to {@link BelayClient#frameLengthMax()}.
     * @return the outcome, as a copy that the caller may keep.
     * @throws IllegalArgumentException if the length is negative, or exceeds the maximum or the size of the resend buffer.
     * @throws IllegalStateException if called from a handler, or if a claim is open.
     * @throws BelayException if nothing was sent, for the same reasons as {@link #append} or because the thread is interrupted.
     */
    public Outcome appendAndAwait(final DirectBuffer buffer, final int offset, final int length)
    {
        final boolean isOutermost = guard.enter();
        try
        {
            return clientCore.appendAndAwait(this, buffer, offset, length);
        }
        finally
        {
            guard.exit(isOutermost);
        }
    }
}
