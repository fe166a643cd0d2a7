package io.belay.coordination.server;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

import io.aeron.archive.client.AeronArchive;
import io.aeron.exceptions.AeronException;
import io.belay.coordination.CoordinationState;
import io.belay.coordination.cluster.GroupMembers;
import io.belay.sbe.group.BooleanType;
import io.belay.transport.AcceptedSecrets;
import io.belay.transport.AeronStreams;
import io.belay.transport.Channels;
import io.belay.transport.Connector;
import io.belay.transport.HostAddress;
import io.belay.transport.InboundStream;
import io.belay.transport.OutboundStream;
import io.belay.transport.RetryTimer;
import io.belay.transport.ServerConnection;
import io.belay.transport.SourceListener;
import org.agrona.CloseHelper;

/**
 * Asks one member what it knows, again and again. The answers come to a port that firewalls may know, and to any other one:
 * somebody else may use the first, and there a member of an earlier version is not told from the others. Of one thread.
 */
final class StateQuestion implements AutoCloseable
{
    /** The caller may be waiting for a change, so an answer is soon followed by another request. */
    private static final long REFRESH_NS = TimeUnit.MILLISECONDS.toNanos(10);

    private final GroupMembers.Member member;
    private final CoordinationState state;
    /** Its archive listens also while the member does not run yet. */
    private final OutboundStream door;
    private final OutboundStream questions;
    private final List<Place> places = new ArrayList<>();
    private final RetryTimer retry = new RetryTimer();
    private boolean isAnswered;
    private boolean isCurrent;
    private String leaderName = "";

    /** The stream of one port, and the request that names it. */
    private record Place(InboundStream replies, StatusRequest request)
    {
    }

    /**
     * @param member      to ask.
     * @param endpoint    of its archive.
     * @param memberCount of the group.
     * @param streams     to ask with.
     * @param answers     port that firewalls may know, behind a colon; with a host where other streams listen there, too.
     * @throws IOException when there is no way to it.
     */
    StateQuestion(
        final GroupMembers.Member member,
        final String endpoint,
        final int memberCount,
        final AeronStreams streams,
        final String answers) throws IOException
    {
        this.member = member;
        state = new CoordinationState(memberCount);
        final String ownAddress = HostAddress.ownTowards(endpoint);
        final String channel = Connector.requestChannel(endpoint);
        final ServerConnection connection = Connector.connect(streams, endpoint, StateDesk.ANSWER_STREAM_ID, SourceListener.NONE,
            () -> streams.outbound(channel, StateDesk.REQUEST_STREAM_ID));
        questions = connection.requests();
        places.add(new Place(connection.replies(), new StatusRequest(questions, connection.replyEndpoint())));
        try
        {
            door = streams.outbound(channel, AeronArchive.Configuration.CONTROL_STREAM_ID_DEFAULT);
        }
        catch (final AeronException ex)
        {
            connection.close();
            throw ex;
        }

        listen(streams, ownAddress, answers);
    }

    private void listen(final AeronStreams streams, final String ownAddress, final String answers)
    {
        final String channel =
            Channels.udp(answers.startsWith(":") ? ownAddress + answers : answers, StateDesk.answerSession(member));
        try
        {
            places.add(new Place(
                streams.inbound(channel, StateDesk.ANSWER_STREAM_ID, SourceListener.NONE),
                new StatusRequest(questions, ownAddress + answers.substring(answers.lastIndexOf(':')))));
        }
        catch (final AeronException ignore)
        {
            // Somebody else uses that port.
        }
    }

    /** For another look, by the same streams: what was answered before counts no more. */
    void begin()
    {
        places.forEach(this::poll);
        places.forEach((place) -> place.request.forgetSecrets());
        isAnswered = false;
        isCurrent = false;
        leaderName = "";
        retry.reset();
    }

    void work()
    {
        final long nowNs = System.nanoTime();
        if (retry.isDue(nowNs))
        {
            for (final Place place : places)
            {
                if (place.request.send())
                {
                    retry.onSent(nowNs);
                }
            }
        }

        places.forEach(this::poll);
    }

    private void poll(final Place place)
    {
        StatusRequest.poll(place.replies, (name, part) ->
        {
            if (place.request.onPart(part))
            {
                state.restore(place.request.status(), 0, place.request.statusLength());
                leaderName = name;
                isCurrent = BooleanType.T == part.current();
                isAnswered = true;
                retry.dueAt(System.nanoTime() + REFRESH_NS);
            }
        }, (name, secrets) -> place.request.onSecrets(secrets));
    }

    GroupMembers.Member member()
    {
        return member;
    }

    boolean isReached()
    {
        return isAnswered || door.isConnected();
    }

    boolean isAnswered()
    {
        return isAnswered;
    }

    /** Whether it leads, and has told all that the group had decided. */
    boolean isCurrent()
    {
        return isCurrent;
    }

    /** As it knows it; empty for nobody. */
    String leaderName()
    {
        return leaderName;
    }

    /** Returns null if the member has not told them. */
    AcceptedSecrets secrets()
    {
        return places.stream().map((place) -> place.request.secrets()).filter(Objects::nonNull).findFirst().orElse(null);
    }

    CoordinationState state()
    {
        return state;
    }

    @Override
    public void close()
    {
        places.forEach((place) -> CloseHelper.quietClose(place.replies));
        CloseHelper.quietCloseAll(door, questions);
    }
}
