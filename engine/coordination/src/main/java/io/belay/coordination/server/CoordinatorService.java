package io.belay.coordination.server;

import java.util.function.ToIntFunction;

import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.aeron.cluster.client.AeronCluster;
import io.aeron.cluster.codecs.CloseReason;
import io.aeron.cluster.codecs.MessageHeaderDecoder;
import io.aeron.cluster.codecs.SessionMessageHeaderDecoder;
import io.aeron.cluster.service.ClientSession;
import io.aeron.cluster.service.Cluster;
import io.aeron.cluster.service.ClusteredService;
import io.aeron.logbuffer.Header;
import io.belay.coordination.CoordinationState;
import io.belay.coordination.Place;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.IdleStrategy;

/** Carries out what the group's log says, at each member, and answers who asked. Of the service's thread. */
final class CoordinatorService implements ClusteredService
{
    /** An asker whose stream is full asks again; the group must not wait for it. */
    private static final int ANSWER_TRIES = 3;
    /** For so long each thread of the member that looks sees that there was a question; it looks often from then on. */
    private static final long QUESTION_NS = 100_000_000;

    private final int memberId;
    private final CoordinationState state;
    private final Runnable onAwaited;
    private final ExpandableArrayBuffer answer = new ExpandableArrayBuffer();
    private final MessageHeaderDecoder headerDecoder = new MessageHeaderDecoder();
    private final SessionMessageHeaderDecoder session = new SessionMessageHeaderDecoder();
    private Cluster cluster;
    private IdleStrategy idleStrategy;
    private volatile Place awaited;
    private volatile long position;
    private volatile long snapshotPosition;
    private volatile long askedNs = System.nanoTime() - QUESTION_NS;

    /**
     * @param memberId    of this member.
     * @param memberCount of the group.
     * @param onAwaited   told when some node waits to hear how far this member is.
     */
    CoordinatorService(final int memberId, final int memberCount, final Runnable onAwaited)
    {
        this.memberId = memberId;
        this.onAwaited = onAwaited;
        state = new CoordinationState(memberCount);
    }

    /** Where this member is, while some node waits to hear that; else null. For any thread. */
    Place awaited()
    {
        return awaited;
    }

    /** Up to where this member has carried out the log. For any thread. */
    long position()
    {
        return position;
    }

    /** Where the newest snapshot stands in the log. For any thread. */
    long snapshotPosition()
    {
        return snapshotPosition;
    }

    /** What this member knows itself, whoever leads. For any thread; the group waits for it. */
    int read(final ToIntFunction<CoordinationState> question)
    {
        synchronized (state)
        {
            return question.applyAsInt(state);
        }
    }

    /** Whether somebody has asked or told the group something just now. For any thread. */
    boolean isAsked()
    {
        return System.nanoTime() - askedNs < QUESTION_NS;
    }

    @Override
    public void onStart(final Cluster cluster, final Image snapshot)
    {
        this.cluster = cluster;
        idleStrategy = cluster.idleStrategy();
        snapshotPosition = cluster.logPosition();
        position = snapshotPosition;
        if (null != snapshot)
        {
            restore(snapshot);
        }
    }

    /** It comes in pieces, as it may be longer than a message. */
    private void restore(final Image snapshot)
    {
        final ExpandableArrayBuffer whole = new ExpandableArrayBuffer();
        final int[] length = new int[1];
        while (!snapshot.isEndOfStream())
        {
            if (snapshot.isClosed() && !snapshot.isEndOfStream())
            {
                throw new IllegalStateException("the snapshot's stream has ended after " + length[0] + " bytes, before its end");
            }

            idleStrategy.idle(snapshot.poll(
                (buffer, offset, pieceLength, header) ->
                {
                    whole.putBytes(length[0], buffer, offset, pieceLength);
                    length[0] += pieceLength;
                },
                Integer.MAX_VALUE));
        }

        synchronized (state)
        {
            state.restore(whole, 0, length[0]);
        }
    }

    @Override
    public void onTakeSnapshot(final ExclusivePublication snapshot)
    {
        final ExpandableArrayBuffer whole = new ExpandableArrayBuffer();
        final int length = read((known) -> known.snapshot(whole));
        int offset = 0;
        while (offset < length)
        {
            final int pieceLength = Math.min(length - offset, snapshot.maxPayloadLength());
            final long result = snapshot.offer(whole, offset, pieceLength);
            if (result > 0)
            {
                offset += pieceLength;
            }
            else if (ExclusivePublication.BACK_PRESSURED != result && ExclusivePublication.ADMIN_ACTION != result)
            {
                throw new IllegalStateException("nobody stores the snapshot from " + offset + " of " + length + " bytes on");
            }

            idleStrategy.idle(result > 0 ? 1 : 0);
        }

        snapshotPosition = cluster.logPosition();
    }

    /** The term in which a leader wrote this stands before it in the log, so it is the same whoever reads it, and when. */
    @Override
    public void onSessionMessage(
        final ClientSession client,
        final long timestamp,
        final DirectBuffer buffer,
        final int offset,
        final int length,
        final Header header)
    {
        askedNs = System.nanoTime();
        final long term = session
            .wrapAndApplyHeader(buffer, offset - AeronCluster.SESSION_HEADER_LENGTH, headerDecoder)
            .leadershipTermId();
        final int answerLength;
        synchronized (state)
        {
            answerLength = state.apply(term, header.position(), timestamp, buffer, offset, length, answer);
            awaited = state.isWaitedFor(memberId) ? new Place(term, header.position()) : null;
        }

        position = header.position();
        if (null != awaited)
        {
            onAwaited.run();
        }

        if (answerLength > 0 && null != client)
        {
            answer(client, answerLength);
        }
    }

    private void answer(final ClientSession client, final int length)
    {
        try
        {
            for (int i = 0; i < ANSWER_TRIES && client.offer(answer, 0, length) < 0; i++)
            {
                idleStrategy.idle();
            }
        }
        catch (final IllegalArgumentException ignore)
        {
            // Longer than a message can be in the stream that the asker has asked for.
        }
    }

    @Override
    public void onSessionOpen(final ClientSession client, final long timestamp)
    {
        // Whoever asks is answered.
    }

    @Override
    public void onSessionClose(final ClientSession client, final long timestamp, final CloseReason closeReason)
    {
        // What a node has taken it keeps: it may be alone.
    }

    @Override
    public void onTimerEvent(final long correlationId, final long timestamp)
    {
        // The group sets none.
    }

    @Override
    public void onRoleChange(final Cluster.Role newRole)
    {
        // Its module knows that earlier.
    }

    @Override
    public void onTerminate(final Cluster cluster)
    {
        // All is in the log.
    }
}
