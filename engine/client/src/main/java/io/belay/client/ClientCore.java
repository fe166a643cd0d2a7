package io.belay.client;

import io.belay.sbe.client.HeldDecoder;
import io.belay.support.thread.CallGuard;
import io.belay.support.thread.Interrupts;
import io.belay.transport.AeronStreams;
import io.belay.transport.DriverNodes;
import io.belay.transport.Nodes;
import io.belay.transport.TransportException;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The core of a {@link BelayClient}: assigns each append its client sequence, sends it to the node that owns its market, and runs
 * the duty cycle that delivers outcomes, detects timeouts and follows changes of owner. Not thread-safe.
 */
final class ClientCore implements Session.Listener
{
    /** Age of an unanswered append at which the owner is probed. Few fsyncs take this long, and a needless probe is cheap. */
    private static final long PROBE_AFTER_NS = 150_000_000;
    /** With a resend buffer, a node that ignores probes for this long is considered dead. */
    private static final long DEAD_AFTER_NS = 2_000_000_000;
    private static final String RECONNECT = "; close this client and connect again";
    private static final String PAUSED = AeronStreams.PAUSED + RECONNECT;

    private final BelayClient.Context context;
    private final NanoClock clock;
    private final Sessions sessions;
    private final OwnerLocator ownerLocator;
    private final InFlight inFlight;
    private final AutoResender autoResender;
    private final OutcomeDispatcher outcomeDispatcher;
    private final BlockingCalls blocking;
    private final SessionEnd end = new SessionEnd();
    private final Claim claim = new Claim();
    private final CallGuard guard = new CallGuard("BelayClient", this::release);
    private final boolean isNewClient;
    private AutoCloseable ownDriver;
    private long clientId;
    private int frameLengthMax;
    private int claimLengthMax;
    /** The highest sequence that any open market has stored for this client id, possibly from an earlier process. */
    private long highestUsedSequence;
    private boolean isPolling;
    private boolean isBurstAnnounced;

    ClientCore(final BelayClient.Context context, final NanoClock clock, final Nodes nodes)
    {
        this.context = context;
        this.clock = clock;
        isNewClient = context.isNewClient || 0 == context.clientId;
        sessions = new Sessions(context, clock, nodes, this);
        // With a resend buffer it is safe to abandon an unresponsive node before the outcome timeout.
        ownerLocator = new OwnerLocator(context.outcomeTimeoutNs, 0 == context.resendBufferLength ? context.outcomeTimeoutNs :
            Math.min(context.outcomeTimeoutNs, DEAD_AFTER_NS), sessions);
        inFlight = new InFlight(context.window, context.window);
        autoResender = 0 == context.resendBufferLength ? null :
            new AutoResender(inFlight, context.resendBufferLength, context.window);
        outcomeDispatcher =
            new OutcomeDispatcher(context, inFlight, autoResender, new ExplicitRetries(context.resendBufferLength));
        blocking = new BlockingCalls(this, context, clock, outcomeDispatcher);
        nodes.delayUnmappingWhile(claim::isBeingWritten);
    }

    /** Returns the directory of the client's media driver. */
    String aeronDirectory()
    {
        return null != context.streams ?
            context.streams.directoryName() : DriverNodes.driverDirectory(context.aeronDirectoryName);
    }

    /** Opens the session with the configured node. Returns {@link RefusalCode#NONE}, or the reason for the node's refusal. */
    RefusalCode open(final Session home, final long timeoutNs)
    {
        sessions.begin(home);
        final RefusalCode code = blocking.open(home, timeoutNs);
        if (RefusalCode.NONE == code)
        {
            onFirstSession(home);
        }

        return code;
    }

    /** Opens the first session of a client that may connect to other machines, with the best node that responds. */
    Session openAny(final long timeoutNs)
    {
        final Session first = new InitialNodeSelector(this, context, clock).await(timeoutNs);
        sessions.home(first);
        onFirstSession(first);

        return first;
    }

    private void onFirstSession(final Session home)
    {
        clientId = home.clientId();
        frameLengthMax = home.frameLengthMax();
        claimLengthMax = Math.min(
            home.requests().claimLengthMax(), sessions.claimLengthMax() - RequestPublisher.APPEND_BYTES_OFFSET);
        restrictTo(home);
        ownerLocator.begin(clock.nanoTime());
    }

    /** Lowers the client's limits to those of a session, so that an append is valid at every node that may own its market. */
    private void restrictTo(final Session session)
    {
        inFlight.restrictTo(session.windowMax());
        frameLengthMax = Math.min(frameLengthMax, session.frameLengthMax());
        claimLengthMax = Math.min(Math.min(claimLengthMax, frameLengthMax), session.requests().claimLengthMax());
    }

    long clientId()
    {
        return clientId;
    }

    long resentCount()
    {
        return null == autoResender ? 0 : autoResender.count();
    }

    int frameLengthMax()
    {
        return frameLengthMax;
    }

    Sessions sessions()
    {
        return sessions;
    }

    OwnerLocator ownerLocator()
    {
        return ownerLocator;
    }

    BlockingCalls blocking()
    {
        return blocking;
    }

    CallGuard guard()
    {
        return guard;
    }

    /** Sets a media driver that is closed with the client; may be null. */
    void ownDriver(final AutoCloseable driver)
    {
        ownDriver = driver;
    }

    @Override
    public boolean isCancelled()
    {
        return Interrupts.isPending() || guard.isClosing();
    }

    /** Throws if a blocking call must end now. */
    void requireNotCancelled(final String consequence)
    {
        if (guard.isClosing())
        {
            throw new BelayException(BelayException.Code.CLOSED, "the client is closed; " + consequence);
        }

        if (Interrupts.isPending())
        {
            throw BelayException.interrupted(consequence, null);
        }
    }

    SessionEnd end()
    {
        return end;
    }

    InFlight inFlight()
    {
        return inFlight;
    }

    OutcomeDispatcher outcomeDispatcher()
    {
        return outcomeDispatcher;
    }

    @Override
    public int poll()
    {
        requireNotInHandler("poll");
        if (end.isClosed())
        {
            return 0;
        }

        isPolling = true;
        try
        {
            flush();
            sessions.receive(inFlight.count());
            detectDisconnects();
            if (inFlight.count() > 0 || outcomeDispatcher.explicitRetries().count() > 0 || ownerLocator.isDiscovering())
            {
                runTimers(clock.nanoTime());
            }
            outcomeDispatcher.deliverAwaitedIfFailed();
            flush(); // Handlers may have appended during this poll.
        }
        finally
        {
            isPolling = false;
        }

        final int delivered = outcomeDispatcher.takeDelivered();
        outcomeDispatcher.throwFailure();

        return delivered;
    }

    void beginBatch()
    {
        isBurstAnnounced = true;
    }

    boolean flush()
    {
        isBurstAnnounced = false;

        return !context.isBatching || (end.isOpen() && sessions.flush());
    }

    private void detectDisconnects()
    {
        if (!sessions.isDriverAlive())
        {
            end.terminate(BelayException.Code.DRIVER_LOST, sessions.wasPaused() ? PAUSED : "the media driver is lost" +
                RECONNECT);
        }

        for (Session ended = sessions.ended(); null != ended && !outcomeDispatcher.hasFailed(); ended = sessions.ended())
        {
            final long nowNs = clock.nanoTime();
            outcomeDispatcher.abandon(ended, nowNs);
            if (!outcomeDispatcher.hasFailed())
            {
                sessions.drop(ended);
                ownerLocator.onSessionLost(ended, nowNs);
            }
        }
    }

    private void runTimers(final long nowNs)
    {
        outcomeDispatcher.expire(nowNs, end.isOpen() ? context.outcomeTimeoutNs : 0);
        if (end.isOpen())
        {
            probeUnresponsiveOwners(nowNs);
            ownerLocator.step(nowNs);
            if (null != autoResender)
            {
                resendDueRetries(nowNs); // Retries go first because they are older than the appends in flight.
                autoResender.step(nowNs, ownerLocator.marketCount());
            }

            if (ownerLocator.isIsolated(nowNs))
            {
                end.terminate(BelayException.Code.NODE_LOST,
                    sessions.home().end().reason() + ", and no other node has been reachable " +
                    "for " +
                    context.outcomeTimeoutNs / 1_000_000 + " ms" + sessions.whyNoRemoteNode() + RECONNECT);
            }
        }
    }

    private void probeUnresponsiveOwners(final long nowNs)
    {
        if (inFlight.count() > 0 && nowNs - inFlight.appendTimeNs(inFlight.oldest()) > PROBE_AFTER_NS)
        {
            probeOwner(inFlight.market(inFlight.oldest()), nowNs);
        }

        final ExplicitRetries.Attempt retry =
            0 == outcomeDispatcher.explicitRetries().count() ? null : outcomeDispatcher.explicitRetries()
            .unanswered(nowNs, PROBE_AFTER_NS);
        if (null != retry)
        {
            probeOwner(retry.market(), nowNs);
        }
    }

    private void probeOwner(final Market market, final long nowNs)
    {
        ownerLocator.probe(market.ownerLocation().session(), nowNs);
        ownerLocator.onStall(market, nowNs);
    }

    private void resendDueRetries(final long nowNs)
    {
        boolean isSent = outcomeDispatcher.explicitRetries().count() > 0;
        while (isSent)
        {
            final ExplicitRetries.Attempt due = outcomeDispatcher.explicitRetries().due(nowNs);
            isSent = null != due &&
                sendRetry(due.market(), due.sequence(), nowNs, new UnsafeBuffer(due.bytes()), 0, due.bytes().length);
            if (isSent)
            {
                due.sent();
            }
        }
    }

    long append(final Market market, final DirectBuffer buffer, final int offset, final int length)
    {
        final Session session = sessionForAppend(market, length);
        if (null == session || !hasCapacity(market, length))
        {
            return Market.TRY_LATER;
        }

        final long nowNs = clock.nanoTime();
        final long sequence = inFlight.nextSequence();
        try
        {
            final boolean isSentImmediately = 0 == inFlight.count() && !isPolling && !isBurstAnnounced;
            final AppendBatcher batcher = session.requests().batcher();
            final boolean isBatched = null != batcher && batcher.accepts(length) && !isSentImmediately;
            final long refusalsSeen = session.refusalsSeen(market);
            final boolean isAccepted = isBatched ?
                batcher.add(market, refusalsSeen, sequence, buffer, offset, length) :
                session.requests().append(session.id(), market.id(), market.incarnation(), refusalsSeen,
                    false, sequence, nowNs, buffer, offset, length);
            if (!isAccepted)
            {
                return Market.TRY_LATER;
            }
        }
        catch (final TransportException ex)
        {
            session.onStreamFailed();

            return Market.TRY_LATER;
        }
        if (null != autoResender)
        {
            autoResender.retain(sequence, buffer, offset, length);
        }

        session.onAppended(inFlight.count());

        return inFlight.add(market, nowNs);
    }

    long retry(
        final Market market, final long sequence, final DirectBuffer buffer, final int offset, final int length)
    {
        final Session session = sessionForAppend(market, length);
        if (sequence < 1 || inFlight.contains(sequence) || null != outcomeDispatcher.explicitRetries().get(sequence))
        {
            throw new IllegalArgumentException("append " + sequence + " cannot be retried: " +
                (sequence < 1 ? "sequences begin with 1" : "it is still in flight"));
        }
        // A sequence from an earlier process may be above this client's next one. It must never be assigned to a new append, and
        // sequences can be skipped only while nothing is in flight.
        if (null == session || outcomeDispatcher.explicitRetries().count() >= inFlight.limit() ||
            !outcomeDispatcher.explicitRetries().hasCapacity(length) ||
            outcomeDispatcher.explicitRetries().hasDue(market) || (sequence >= inFlight.nextSequence() && inFlight.count() > 0))
        {
            return Market.TRY_LATER;
        }
        if (sequence >= inFlight.nextSequence())
        {
            inFlight.skip(sequence);
        }

        final long nowNs = clock.nanoTime();
        if (!sendRetry(market, sequence, nowNs, buffer, offset, length))
        {
            return Market.TRY_LATER;
        }
        outcomeDispatcher.explicitRetries().add(sequence, market, nowNs, buffer, offset, length);

        return sequence;
    }

    private boolean sendRetry(
        final Market market, final long sequence, final long nowNs, final DirectBuffer buffer, final int offset, final int length)
    {
        final Session session = market.ownerLocation().session();
        final long timeNs = inFlight.isOwn(sequence) ? RequestPublisher.OWN_RETRY : nowNs;

        return session.trySend(() -> session.requests().append(
            session.id(), market.id(), market.incarnation(), Session.ANY_ORDER, true, sequence, timeNs, buffer, offset,
            length));
    }

    long claim(final Market market, final int length)
    {
        final Session session = sessionForAppend(market, length);
        if (length > claimLengthMax())
        {
            throw new IllegalArgumentException("a frame of " + length + " bytes is too long to claim: the maximum is " +
                claimLengthMax() + "; append it instead");
        }
        if (null == session || !hasCapacity(market, length))
        {
            return Market.TRY_LATER;
        }

        return claim.tryClaim(market, session, inFlight.nextSequence(), length) ?
            inFlight.nextSequence() : Market.TRY_LATER;
    }

    void commit(final Market market)
    {
        claim.require(market);
        final long nowNs = clock.nanoTime();
        if (null != autoResender)
        {
            autoResender.retain(inFlight.nextSequence(), claim.buffer(), claim.offset(), claim.length());
        }
        claim.commit(market, nowNs);
        claim.session().onAppended(inFlight.count());
        inFlight.add(market, nowNs);
    }

    Claim claim()
    {
        return claim;
    }

    int claimLengthMax()
    {
        return claimLengthMax;
    }

    Outcome appendAndAwait(final Market market, final DirectBuffer buffer, final int offset, final int length)
    {
        requireNotInHandler("appendAndAwait");

        return blocking.append(market, buffer, offset, length);
    }

    SnapshotOutcome storeSnapshot(
        final long marketId,
        final long txid,
        final SnapshotBytes bytes,
        final long timeoutNs,
        final SnapshotProgress progress)
    {
        requireNotInHandler("snapshot");
        end.requireOpen();
        requireNotCancelled("nothing was sent");

        return ownerLocator.ownerOf(marketId).snapshots().store(marketId, txid, bytes, timeoutNs, progress);
    }

    /** Closes the client. Every append that still has no outcome is completed as if it had timed out. */
    void close()
    {
        if (guard.isInCall())
        {
            requireNotInHandler("close");
        }

        guard.close();
    }

    private void release()
    {
        claim.abandon();
        sessions.sendCloseToAll();
        isPolling = true;
        try
        {
            sessions.receive(inFlight.count());
            end.close();
            outcomeDispatcher.expireAll(clock.nanoTime(), context.errorHandler);
        }
        finally
        {
            isPolling = false;
        }
        sessions.close();
        CloseHelper.quietClose(ownDriver);
    }

    @Override
    public void onGranted()
    {
        ownerLocator.queryNow(clock.nanoTime());
    }

    @Override
    public boolean isClaimOpen()
    {
        return claim.isOpen();
    }

    @Override
    public boolean isDeliverySuspended()
    {
        return outcomeDispatcher.hasFailed();
    }

    @Override
    public boolean onMarketOpened(
        final Session session,
        final RefusalCode code,
        final long marketId,
        final long epoch,
        final String ownerName,
        final long incarnation,
        final long lastSequence)
    {
        final Market market = ownerLocator.market(marketId);
        if (null == market)
        {
            return RefusalCode.UNKNOWN_MARKET == code || null != ownerLocator.opened(marketId); // It has just been forgotten.
        }

        final long nowNs = clock.nanoTime();
        market.incarnation(RefusalCode.NONE == code ? incarnation : 0);
        final boolean isOwnerChange = ownerLocator.onMarketOpened(session, code, market, epoch, ownerName, nowNs);
        final boolean isFromOwner = RefusalCode.NONE == code && market.ownerLocation().isAt(session);
        if (isOwnerChange)
        {
            restrictTo(session);
        }

        // Each response counts, because an owner that is not live yet may still replace the end of its log.
        if (context.endsAfterLoss && isFromOwner && market.hasDurableAfter(lastSequence))
        {
            end.terminate(BelayException.Code.NODE_LOST,
                "the owner of market '" + market.name() + "' may lack acknowledged appends" + RECONNECT);
        }
        else if (isOwnerChange && null != autoResender)
        {
            autoResender.restart(market, nowNs);
            outcomeDispatcher.explicitRetries().restart(market, nowNs);
        }

        // Continuing after a sequence that only another node has would leave a gap, so such a client believes only the owner.
        if (!context.endsAfterLoss || isFromOwner)
        {
            highestUsedSequence = Math.max(highestUsedSequence, lastSequence);
            if (context.endsAfterLoss && lastSequence >= inFlight.nextSequence())
            {
                market.onDurable(lastSequence); // It is of an earlier process, so this client could not resend it.
            }
        }

        return true;
    }

    @Override
    public boolean onOutcome(final Session session, final NodeOutcome received, final long nowNs)
    {
        final RefusalCode code = received.code;
        final Market market = RefusalCode.NONE != code || context.endsAfterLoss ? ownerLocator.market(received.marketId) : null;
        if (null != market && OutcomeKind.DURABLE == received.kind)
        {
            market.onDurable(received.clientSequence);
        }

        if (null != market && RefusalCode.NONE != code && market.ownerLocation().isAt(session))
        {
            onRefused(market, received.kind, code, nowNs);
        }

        return outcomeDispatcher.onOutcome(received, session.isRemote(), nowNs);
    }

    @Override
    public boolean onHeld(final HeldDecoder decoder)
    {
        return outcomeDispatcher.onHeld(decoder, clock.nanoTime());
    }

    /** Handles the refusals that affect the whole market and not only one append. */
    private void onRefused(final Market market, final OutcomeKind kind, final RefusalCode code, final long nowNs)
    {
        if (RefusalCode.NOT_OWNER == code)
        {
            ownerLocator.onOwnerLost(market, nowNs);
        }
        else if (RefusalCode.UNKNOWN_MARKET == code)
        {
            ownerLocator.forget(market);
        }
        else if (RefusalCode.NO_QUORUM == code || RefusalCode.JOURNAL_UNAVAILABLE == code || RefusalCode.CLOCK_CEILING == code)
        {
            ownerLocator.onStall(market, nowNs);
        }
        else if (RefusalCode.CLIENT_REPLACED == code && OutcomeKind.REFUSED == kind)
        {
            market.ownerLocation().fence(BelayException.Code.REPLACED, OwnerLocator.replacedMessage(market.name()));
        }
    }

    long nextSequence(final Market market)
    {
        return isNextUnused(market) ? inFlight.nextSequence() : Market.TRY_LATER;
    }

    private boolean hasCapacity(final Market market, final int length)
    {
        return !inFlight.isFull() && isNextUnused(market) && (null == autoResender ||
            (market.resendGate().isEmpty() && !outcomeDispatcher.explicitRetries().hasDue(market) &&
            autoResender.hasCapacity(length)));
    }

    /**
     * Returns whether the next sequence is known to be unused. If the client id may have been used before, only a live owner can
     * confirm that. The in-flight window needs contiguous sequences, so used ones are skipped only while it is empty.
     */
    private boolean isNextUnused(final Market market)
    {
        if (0 == market.incarnation() && !isNewClient)
        {
            // Another node may have become the live owner.
            probeOwner(market, clock.nanoTime());

            return false;
        }

        if (inFlight.nextSequence() <= highestUsedSequence && 0 == inFlight.count())
        {
            inFlight.skip(highestUsedSequence);
        }

        return inFlight.nextSequence() > highestUsedSequence;
    }

    /** Validates an append, and returns the session with the market's owner, or null if there is currently none. */
    private Session sessionForAppend(final Market market, final int length)
    {
        end.requireOpen();
        claim.requireNone();
        if (length < 0 || length > frameLengthMax)
        {
            throw new IllegalArgumentException("a frame of " + length + " bytes is outside the valid range of 0 to " +
                frameLengthMax + " bytes; the maximum is set by belay.frame.length.max in the node's configuration");
        }

        final Session session = market.ownerLocation().session();
        if (null == session)
        {
            ownerLocator.resumeIfForgotten(market, clock);
            market.ownerLocation().throwIfError();
        }

        return null == session || session.isOpen() ? session : null;
    }

    void requireNotInHandler(final String call)
    {
        if (isPolling)
        {
            throw new IllegalStateException(call + " must not be called by an outcome handler");
        }
    }
}
