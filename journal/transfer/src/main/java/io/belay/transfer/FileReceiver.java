package io.belay.transfer;

import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;

/**
 * Fetches one file at a time from whoever has it: goes on where it was broken off, also by a restart, and shows nothing
 * before all of it was compared and is durable.
 * <p>
 * Pure: it is told what comes and the time, and acts on a file and by questions. Of one thread, which waits for the
 * disk, so not of one that an ack waits for.
 *
 * @param <F> takes the bytes.
 */
public abstract class FileReceiver<F extends IncomingFile>
{
    protected final ReceiverConfig config;
    /** Null while there is none. */
    protected F file;
    /** Of the present question and its answers. */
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

    /** The first session is any number that an earlier life has hardly used. */
    protected FileReceiver(final ReceiverConfig config, final long firstSession)
    {
        this.config = config;
        session = firstSession;
    }

    /** What an earlier life has left, null when there is nothing to go on with. */
    protected abstract F resume();

    /** An empty file, when the first bytes are there. */
    protected abstract F create();

    /** Asks for what follows an offset, or tells that this is all; false when there is no room for the question. */
    protected abstract boolean ask(long offset);

    /** All is there: compares it, makes it durable, and becomes {@link FetchState#STORED}. */
    protected abstract void complete();

    /** Whether what the file has thrown would only be thrown again; throws what is not the file's. */
    protected abstract boolean isFinal(RuntimeException failure);

    /** Begins to fetch, and gives up what was fetched before. */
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

    /** Whether an answer is to the present question. */
    protected final boolean isAwaited(final long answeredSession)
    {
        return FetchState.FETCHING == state && session == answeredSession;
    }

    /** Takes the next bytes. All others are passed over, and asked for again when some are missing. */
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
            askAnew(nowNs); // At once, but only once for all that follows the gap.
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
                isAskingOwed = true; // The same session: the window moves on.
            }
        }
    }

    /** The source says that the request makes no sense. */
    protected final void onBadRequest(final long nowNs)
    {
        badRequestCount++;
        drop();
        if (badRequestCount > 1)
        {
            giveUp(source + " cannot read what it is asked: are both of one version?");
        }
        else
        {
            askAnew(nowNs);
        }
    }

    /** The source says that it cannot read the file. */
    protected final void onFailure(final long nowNs)
    {
        trouble = "; " + source + " failed to read it: its log says why";
        backOff(nowNs);
    }

    private void progress(final long nowNs)
    {
        progressNs = nowNs;
        askedNs = nowNs;
        retryNs = config.retryNs();
    }

    /** The next asking is twice as long away as the last one. */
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

    /** Asks, asks again, reads back or completes, whatever is due. */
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
            giveUp("nothing came from " + source + " for " + config.giveUpNs() / 1_000_000_000L + " s" + trouble +
                "; what has come is kept");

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

    /** What the disk cannot take is begun again, a few times, unless it would only happen again. */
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
                giveUp("tried " + damagedCount + " times, and then: " + ex.getMessage());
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

    /** Deletes what has come. */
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

    /** Why it was given up, else empty. */
    public final String words()
    {
        return words;
    }

    public final long receivedLength()
    {
        return null == file ? 0 : file.length();
    }

    /** Stops; what has come is kept, to be gone on with. Idempotent. */
    public final void close()
    {
        release();
        if (FetchState.IDLE != state)
        {
            become(FetchState.IDLE);
        }
    }
}
