package io.belay.transfer;

import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;

/**
 * Fetches one file at a time from a {@link FileSender}. Resumes an interrupted transfer, even after a restart, and exposes the
 * file only once it is complete, verified and fsynced.
 * <p>
 * This class is deterministic: the caller supplies the responses and the time, and its only effects are file writes and requests.
 * Not thread-safe. It blocks on disk I/O, so it must not run on a thread on the acknowledgement path.
 *
 * @param <F> type of the file being received.
 */
public abstract class FileReceiver<F extends IncomingFile>
{
    protected final ReceiverConfig config;
    /** The file being received, or null if none is open. */
    protected F file;
    /** Identifies the current request and its responses. */
    protected long session;
    private final long firstSession;
    private FetchState state = FetchState.IDLE;
    private String source;
    private String failureReason = "";
    private String senderError = "";
    private long requestedOffset;
    private boolean isRequestPending;
    private boolean hasReceivedSinceRequest;
    private boolean hasEarlierResponse;
    private int failureCount;
    private int badRequestCount;
    private long progressNs;
    private long requestedNs;
    private long retryNs;

    /** Creates a receiver. The first session must be a number that an earlier process is unlikely to have used. */
    protected FileReceiver(final ReceiverConfig config, final long firstSession)
    {
        this.config = config;
        this.firstSession = firstSession;
        session = firstSession;
    }

    /** Opens the partial file of an earlier attempt, or returns null if there is none to resume. */
    protected abstract F resume();

    /** Creates an empty file. Called when the first chunk arrives. */
    protected abstract F create();

    /** Requests the bytes from an offset onward, which also acknowledges those before it. Returns false on back pressure. */
    protected abstract boolean sendRequest(long offset);

    /** Verifies and fsyncs the fully received file, and changes the state to {@link FetchState#STORED}. */
    protected abstract void complete();

    /** Returns whether a failure of the file is permanent, so that a retry is pointless. Rethrows any other kind of exception. */
    protected abstract boolean isPermanent(RuntimeException failure);

    /** Starts a fetch, abandoning the previous one. */
    protected final void begin(final String from, final long nowNs)
    {
        close();
        source = from;
        failureCount = 0;
        badRequestCount = 0;
        failureReason = "";
        senderError = "";
        progress(nowNs);
        guarded(nowNs, () ->
        {
            file = resume();
            transitionTo(null == file ? FetchState.FETCHING : FetchState.COUNTING);
            if (null == file)
            {
                restartRequest(nowNs);
            }
        });
    }

    /**
     * Returns whether a response belongs to the current request. A response to an earlier request postpones the next retry,
     * because the awaited one is queued behind it.
     */
    protected final boolean isAwaited(final long responseSession)
    {
        hasEarlierResponse |= responseSession - firstSession > 0 && responseSession - session < 0;

        return FetchState.FETCHING == state && session == responseSession;
    }

    /** Appends a chunk if it is the next one, and ignores it otherwise. A gap causes a new request. */
    protected final void onChunk(
        final long chunkOffset, final DirectBuffer buffer, final int offset, final int length, final long nowNs)
    {
        if (null == file && 0 == chunkOffset)
        {
            file = create();
        }

        final long nextOffset = receivedLength();
        if (chunkOffset > nextOffset && hasReceivedSinceRequest)
        {
            restartRequest(nowNs); // Request retransmission immediately, but only once per gap.
        }
        else if (chunkOffset == nextOffset && (length > 0 || 0 == file.totalLength()))
        {
            file.append(buffer, offset, length);
            final long chunkNs = nowNs - progressNs;
            progress(nowNs);
            // A retry discards the chunks that are on their way, so it must not be caused by a link that is merely slow.
            retryNs = Math.max(retryNs, Math.min(4 * chunkNs, config.retryMaxNs()));
            hasReceivedSinceRequest = true;
            if (file.length() == file.totalLength())
            {
                transitionTo(FetchState.COMPLETE);
            }
            else if (file.length() - requestedOffset >= config.windowLength() / 2)
            {
                requestedOffset = file.length();
                isRequestPending = true; // A request in the same session advances the window.
            }
        }
    }

    /** Handles the sender's response that the request is invalid. */
    protected final void onBadRequest(final long nowNs)
    {
        badRequestCount++;
        drop();
        if (badRequestCount > 1)
        {
            failFetch(source + " rejected the request as invalid: check that both run the same version");
        }
        else
        {
            restartRequest(nowNs);
        }
    }

    /** Handles the sender's response that it cannot read the file. */
    protected final void onFailure(final long nowNs)
    {
        senderError = "; " + source + " failed to read the file: see its log";
        backOff(nowNs);
    }

    private void progress(final long nowNs)
    {
        progressNs = nowNs;
        requestedNs = nowNs;
        retryNs = config.retryNs();
    }

    /** Doubles the retry interval, up to its maximum. */
    private void backOff(final long nowNs)
    {
        requestedNs = nowNs;
        retryNs = Math.min(2 * retryNs, config.retryMaxNs());
    }

    private void restartRequest(final long nowNs)
    {
        session++;
        requestedOffset = receivedLength();
        isRequestPending = true;
        hasReceivedSinceRequest = false;
        requestedNs = nowNs;
    }

    /** Runs one duty cycle: sends or retries a request, digests a partial file, or completes the file. */
    public final int doWork(final long nowNs)
    {
        return switch (state)
        {
            case IDLE, STORED, CAUGHT_UP, GIVEN_UP -> 0;
            case COUNTING -> guarded(nowNs, () -> rehashPartialFile(nowNs));
            case FETCHING -> fetch(nowNs);
            case COMPLETE -> guarded(nowNs, () ->
            {
                complete();
                release();
            });
        };
    }

    private void rehashPartialFile(final long nowNs)
    {
        progress(nowNs);
        if (0 == file.rehash(config.rehashBytesPerCycle()))
        {
            transitionTo(FetchState.FETCHING);
            if (file.length() == file.totalLength())
            {
                transitionTo(FetchState.COMPLETE);
            }
            else
            {
                restartRequest(nowNs);
            }
        }
    }

    private int fetch(final long nowNs)
    {
        if (nowNs - progressNs >= config.timeoutNs())
        {
            failFetch("no data received from " + source + " for " + config.timeoutNs() / 1_000_000_000L + " s" + senderError +
                "; the partial file is kept");

            return 1;
        }

        requestedNs = hasEarlierResponse ? nowNs : requestedNs;
        hasEarlierResponse = false;
        if (nowNs - requestedNs >= retryNs)
        {
            backOff(nowNs);
            restartRequest(nowNs);
        }

        if (isRequestPending && sendRequest(requestedOffset))
        {
            isRequestPending = false;

            return 1;
        }

        return 0;
    }

    /**
     * Runs a step that accesses the file. After a failure that is not permanent, restarts the transfer a limited number of times.
     */
    protected final int guarded(final long nowNs, final Runnable step)
    {
        try
        {
            step.run();
        }
        catch (final RuntimeException ex)
        {
            failureCount++;
            if (isPermanent(ex) || FetchState.IDLE == state)
            {
                failFetch(ex.getMessage());
            }
            else if (failureCount > config.restartsMax())
            {
                failFetch("failed " + failureCount + " times; last error: " + ex.getMessage());
            }
            else
            {
                release();
                transitionTo(FetchState.FETCHING);
                backOff(nowNs);
                restartRequest(nowNs);
            }
        }

        return 1;
    }

    protected final void failFetch(final String reason)
    {
        release();
        failureReason = reason;
        transitionTo(FetchState.GIVEN_UP);
    }

    /** Deletes the partial file. */
    protected final void drop()
    {
        final F dropped = file;
        file = null;
        if (null != dropped)
        {
            dropped.drop();
        }
    }

    private void release()
    {
        CloseHelper.quietClose(file);
        file = null;
    }

    protected final void transitionTo(final FetchState next)
    {
        if (!state.canBecome(next))
        {
            throw new IllegalStateException(state + " cannot become " + next);
        }

        state = next;
    }

    public final FetchState state()
    {
        return state;
    }

    /** Returns the reason why the fetch failed, or an empty string. */
    public final String failureReason()
    {
        return failureReason;
    }

    public final long receivedLength()
    {
        return null == file ? 0 : file.length();
    }

    /** Stops the fetch, keeping the partial file so that it can be resumed. Idempotent. */
    public final void close()
    {
        release();
        if (FetchState.IDLE != state)
        {
            transitionTo(FetchState.IDLE);
        }
    }
}
