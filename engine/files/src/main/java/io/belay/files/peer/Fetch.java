package io.belay.files.peer;

import java.io.UncheckedIOException;

import io.belay.sbe.files.PullKind;
import io.belay.sbe.files.PullResponseDecoder;
import io.belay.transfer.FetchState;
import io.belay.transfer.FileReceiver;
import io.belay.transfer.IncomingFile;
import io.belay.transfer.ReceiverConfig;
import org.agrona.DirectBuffer;

/** Fetches one file after the other, each from one peer. */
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

    /** A file on its way here. What its disk refuses is an {@link UncheckedIOException}. */
    public interface Copy extends IncomingFile
    {
        /** All is there: compares it, and only then makes it durable and shows it. False when it is something else. */
        boolean commit();
    }

    /** Where a file goes. */
    public interface Target
    {
        /** What an earlier attempt has left; null for nothing. */
        Copy resume();

        /** An empty one. */
        Copy create(long totalLength);
    }

    /** How a fetch has ended. */
    public enum Ending
    {
        STORED, NOT_HERE, WRONG_DIGEST, FAILED
    }

    /**
     * @param config of the transfer.
     * @param asker  random number.
     */
    public Fetch(final ReceiverConfig config, final long asker)
    {
        super(config, asker);
        this.asker = asker;
    }

    /** Gives up what was fetched before. */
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

    /** Null while it goes on. */
    public Ending ending()
    {
        return !state().isEnd() ? null : FetchState.STORED == state() ? Ending.STORED : refusal;
    }

    /** How often the peer has had it begin from zero. */
    public int badOffsetCount()
    {
        return badOffsetCount;
    }

    /** Whether nothing else was started since. */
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
                    case NOT_HERE -> end(Ending.NOT_HERE, "peer " + peer + " does not have it");
                    case BAD_OFFSET -> onBadOffset(nowNs);
                    default -> end(Ending.FAILED, "peer " + peer + " cannot read it: its log says why");
                }
            });
        }
    }

    private void onBytes(final long offset, final long totalLength, final DirectBuffer chunk, final long nowNs)
    {
        final long expected = null != file ? file.totalLength() : PullKind.FILE == wanted.kind() ? wanted.length() : totalLength;
        if (expected != totalLength || offset < 0 || offset > totalLength || chunk.capacity() > totalLength - offset)
        {
            end(Ending.FAILED, "peer " + peer + " sends " + totalLength + " bytes in place of " + expected);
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
            ask(file.totalLength()); // So that the peer closes it; else that does so a little later.
        }

        if (file.commit())
        {
            become(FetchState.STORED);
        }
        else
        {
            drop();
            end(Ending.WRONG_DIGEST, "what came from peer " + peer + " has another SHA-256");
        }
    }

    /** Whoever fetches decides whether to try again. */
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
