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
    private FetchState state = FetchState.IDLE;
    private String source;
    private String words = "";
    private String trouble = "";
    private long askedOffset;
    private boolean isAskingOwed;
    private boolean hasTakenSinceAsked;
    private int damagedCount;
    private int badRequestCount;
    private long progressNs;
    private long askedNs;
    private long retryNs;

    /** Creates a receiver. The first session must be a number that an earlier process is unlikely to have used. */
    protected FileReceiver(final ReceiverConfig config, final long firstSession)
    {
        this.config = config;
        session = firstSession;
    }

    /** Opens the partial file of an earlier attempt, or returns null if there is none to resume. */
    protected abstract F resume();

    /** Creates an empty file. Called when the first chunk arrives. */
    protected abstract F create();

    /** Requests the bytes from an offset onward, which also acknowledges those before it. Returns false on back pressure. */
    protected abstract boolean ask(long offset);

    /** Verifies and fsyncs the fully received file, and changes the state to {@link FetchState#STORED}. */
    protected abstract void complete();

    /** Returns whether a failure of the file is permanent, so that a retry is pointless. Rethrows any other kind of exception. */
    protected abstract boolean isFinal(RuntimeException failure);

    /** Starts a fetch, abandoning the previous one. */
    protected final void begin(final String from, final long nowNs)
    {
        close();
        source = from;
        damagedCount = 0;
        badRequestCount = 0;
        words = "";
        trouble = "";
        progress(nowNs);
        guarded(nowNs, () ->
        {
            file = resume();
            become(null == file ? FetchState.FETCHING : FetchState.COUNTING);
            if (null == file)
            {
                askAnew(nowNs);
            }
        });
    }

    /** Returns whether a response belongs to the current request. */
    protected final boolean isAwaited(final long answeredSession)
    {
        return FetchState.FETCHING == state && session == answeredSession;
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
        if (chunkOffset > nextOffset && hasTakenSinceAsked)
        {
            askAnew(nowNs); // Request retransmission immediately, but only once per gap.
        }
        else if (chunkOffset == nextOffset && (length > 0 || 0 == file.totalLength()))
        {
            file.append(buffer, offset, length);
            progress(nowNs);
            hasTakenSinceAsked = true;
            if (file.length() == file.totalLength())
            {
                become(FetchState.COMPLETE);
            }
            else if (file.length() - askedOffset >= config.windowLength() / 2)
            {
                askedOffset = file.length();
                isAskingOwed = true; // A request in the same session advances the window.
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
            giveUp(source + " rejected the request as invalid: check that both run the same version");
        }
        else
        {
            askAnew(nowNs);
        }
    }

    /** Handles the sender's response that it cannot read the file. */
    protected final void onFailure(final long nowNs)
    {
        trouble = "; " + source + " failed to read the file: see its log";
        backOff(nowNs);
    }

    private void progress(final long nowNs)
    {
        progressNs = nowNs;
        askedNs = nowNs;
        retryNs = config.retryNs();
    }

    /** Doubles the retry interval, up to its maximum. */
    private void backOff(final long nowNs)
    {
        askedNs = nowNs;
        retryNs = Math.min(2 * retryNs, config.retryMaxNs());
    }

    private void askAnew(final long nowNs)
    {
        session++;
        askedOffset = receivedLength();
        isAskingOwed = true;
        hasTakenSinceAsked = false;
        askedNs = nowNs;
    }

    /** Runs one duty cycle: sends or retries a request, digests a partial file, or completes the file. */
    public final int doWork(final long nowNs)
    {
        return switch (state)
        {
            case IDLE, STORED, CAUGHT_UP, GIVEN_UP -> 0;
            case COUNTING -> guarded(nowNs, () -> count(nowNs));
            case FETCHING -> fetch(nowNs);
            case COMPLETE -> guarded(nowNs, () ->
            {
                complete();
                release();
            });
        };
    }

    private void count(final long nowNs)
    {
        progress(nowNs);
        if (0 == file.rehash(config.countedAtOnce()))
        {
            become(FetchState.FETCHING);
            if (file.length() == file.totalLength())
            {
                become(FetchState.COMPLETE);
            }
            else
            {
                askAnew(nowNs);
            }
        }
    }

    private int fetch(final long nowNs)
    {
        if (nowNs - progressNs >= config.giveUpNs())
        {
            giveUp("no data received from " + source + " for " + config.giveUpNs() / 1_000_000_000L + " s" + trouble +
                "; the partial file is kept");

            return 1;
        }

        if (nowNs - askedNs >= retryNs)
        {
            backOff(nowNs);
            askAnew(nowNs);
        }

        if (isAskingOwed && ask(askedOffset))
        {
            isAskingOwed = false;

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
            damagedCount++;
            if (isFinal(ex) || FetchState.IDLE == state)
            {
                giveUp(ex.getMessage());
            }
            else if (damagedCount > config.damagedMax())
            {
                giveUp("failed " + damagedCount + " times; last error: " + ex.getMessage());
            }
            else
            {
                release();
                become(FetchState.FETCHING);
                backOff(nowNs);
                askAnew(nowNs);
            }
        }

        return 1;
    }

    protected final void giveUp(final String reason)
    {
        release();
        words = reason;
        become(FetchState.GIVEN_UP);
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

    protected final void become(final FetchState next)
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
    public final String words()
    {
        return words;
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
            become(FetchState.IDLE);
        }
    }
}
