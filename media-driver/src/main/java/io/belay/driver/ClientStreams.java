package io.belay.driver;

import io.belay.driver.seal.Role;
import io.belay.transport.RemoteNode;

/** The stream ids that clients may use. All other streams are reserved for nodes and coordinators. */
final class ClientStreams
{
    private static final int READ_REQUESTS = 1101;
    private static final int READ_REPLIES = 1102;
    private static final int FILE_REQUESTS = 1201;
    private static final int FILE_REPLIES = 1202;
    /** Key-value stores and state machines use whole ranges of stream ids, which are identified by their highest set bit. */
    private static final int STORE_REQUEST_BIT = 0x2000_0000;
    private static final int STORE_REPLY_BIT = 0x4000_0000;

    private ClientStreams()
    {
    }

    /** Returns the lowest role that may send requests on a stream, or {@link Role#NODE} if it is not a client request stream. */
    static Role roleFor(final int streamId)
    {
        return switch (streamId)
        {
            case RemoteNode.REQUEST_STREAM_ID -> Role.APPEND;
            case READ_REQUESTS, FILE_REQUESTS -> Role.READ;
            default -> STORE_REQUEST_BIT == Integer.highestOneBit(streamId) ? Role.READ : Role.NODE;
        };
    }

    static boolean permits(final Role role, final int streamId)
    {
        return role.compareTo(roleFor(streamId)) >= 0;
    }

    static String refusalReason(final Role role, final int streamId)
    {
        return permits(role, streamId) ?
            "the port is a coordinator's, the session was opened with another secret, or the client has too many sessions" :
            Role.APPEND == roleFor(streamId) ? "the role " + role + " may not append" :
            "the role " + role + " may not act as a node or coordinator";
    }

    static boolean carriesRequests(final int streamId)
    {
        return Role.NODE != roleFor(streamId);
    }

    static boolean carriesReplies(final int streamId)
    {
        return RemoteNode.RESPONSE_STREAM_ID == streamId || READ_REPLIES == streamId || FILE_REPLIES == streamId ||
            STORE_REPLY_BIT == Integer.highestOneBit(streamId);
    }
}
