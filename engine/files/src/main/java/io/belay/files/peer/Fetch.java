package io.belay.files.peer;

import java.io.UncheckedIOException;

import io.belay.sbe.files.PullKind;
import io.belay.sbe.files.PullResponseDecoder;
import io.belay.transfer.FetchState;
import io.belay.transfer.FileReceiver;
import io.belay.transfer.IncomingFile;
import io.belay.transfer.ReceiverConfig;
import org.agrona.DirectBuffer;

/** Downloads files one at a time, each from a single peer. */
public final class Fetch extends FileReceiver<Fetch.Copy>
{
    private final long asker;
    private long fetchCount;
    private Peer peer;
    private Wanted wanted;
    private Target target;
    private long offeredLength;
    private Ending refusal;
    private int badOffsetCount;

    /** A file that is being received. Disk errors are thrown as {@link UncheckedIOException}. */
    public interface Copy extends IncomingFile
    {
        /**
         * Verifies the completely received file, and only then makes it durable and visible. Returns false if its digest does not
         * match.
         */
        boolean commit();
    }

    /** The destination of a download. */
    public interface Target
    {
        /** Returns the partial file left by an earlier attempt, or null if there is none. */
        Copy resume();

        /** Creates an empty file. */
        Copy create(long totalLength);
    }

    /** The result of a download. */
    public enum Ending
    {
        STORED, NOT_HERE, WRONG_DIGEST, FAILED
    }

    /**
     * Creates an idle instance.
     *
     * @param config the transfer settings.
     * @param asker  a random number that identifies this client to servers.
     */
    public Fetch(final ReceiverConfig config, final long asker)
    {
        super(config, asker);
        this.asker = asker;
    }

    /** Starts a download, and abandons any download in progress. */
    public void start(final Peer from, final Wanted what, final Target to, final long nowNs)
    {
        peer = from;
        wanted = what;
        target = to;
        refusal = Ending.FAILED;
        badOffsetCount = 0;
        fetchCount++;
        begin("peer " + from, nowNs);
    }

    /** Returns the result, or null while the download is in progress. */
    public Ending ending()
    {
        return !state().isEnd() ? null : FetchState.STORED == state() ? Ending.STORED : refusal;
    }

    /** Returns how many times the peer has made the current download restart from offset 0. */
    public int badOffsetCount()
    {
        return badOffsetCount;
    }

    /** Returns whether the most recently started download is the one for the given target. */
    boolean isFor(final Target to)
    {
        return to.equals(target);
    }

    void onResponse(final PullResponseDecoder response, final DirectBuffer chunk, final long nowNs)
    {
        if (asker == response.asker() && isAwaited(response.session()))
        {
            guarded(nowNs, () ->
            {
                switch (response.code())
                {
                    case OK -> onBytes(response.chunkOffset(), response.totalLength(), chunk, nowNs);
                    case NOT_HERE -> end(Ending.NOT_HERE, "peer " + peer + " does not have the file");
                    case BAD_OFFSET -> onBadOffset(nowNs);
                    default -> end(Ending.FAILED, "peer " + peer + " cannot read the file: see the peer's log");
                }
            });
        }
    }

    private void onBytes(final long offset, final long totalLength, final DirectBuffer chunk, final long nowNs)
    {
        final long expected = null != file ? file.totalLength() : PullKind.FILE == wanted.kind() ? wanted.length() : totalLength;
        if (expected != totalLength || offset < 0 || offset > totalLength || chunk.capacity() > totalLength - offset)
        {
            end(Ending.FAILED, "peer " + peer + " sent a file of " + totalLength + " bytes instead of " + expected);
        }
        else
        {
            offeredLength = totalLength;
            onChunk(offset, chunk, 0, chunk.capacity(), nowNs);
        }
    }

    private void onBadOffset(final long nowNs)
    {
        badOffsetCount++;
        onBadRequest(nowNs);
    }

    private void end(final Ending how, final String why)
    {
        refusal = how;
        giveUp(why);
    }

    @Override
    protected Copy resume()
    {
        return target.resume();
    }

    @Override
    protected Copy create()
    {
        return target.create(offeredLength);
    }

    @Override
    protected boolean ask(final long offset)
    {
        return peer.ask(new PullRequest(
            asker, fetchCount, session, offset, config.chunkLengthMax(), config.windowLength(), peer.answerEndpoint(), wanted));
    }

    @Override
    protected void complete()
    {
        if (file.totalLength() > 0)
        {
            ask(file.totalLength()); // Lets the peer close the file now instead of after a timeout.
        }

        if (file.commit())
        {
            become(FetchState.STORED);
        }
        else
        {
            drop();
            end(Ending.WRONG_DIGEST, "the data received from peer " + peer + " does not match the expected SHA-256");
        }
    }

    /** Treats every disk error as final, because the caller decides whether to retry. */
    @Override
    protected boolean isFinal(final RuntimeException failure)
    {
        if (failure instanceof UncheckedIOException)
        {
            return true;
        }

        throw failure;
    }
}
