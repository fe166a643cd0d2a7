package io.belay.driver;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import java.nio.ByteBuffer;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;

import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.belay.driver.RequestSessions.Session;
import io.belay.driver.seal.DatagramEncryptor;
import io.belay.driver.seal.Keyring;
import io.belay.driver.seal.Secret;
import io.belay.transport.internal.SessionIds;
import org.agrona.DirectBuffer;
import org.agrona.collections.Hashing;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Enforces the roles of secrets on the frames of one driver. There are four rules:
 * <ol>
 * <li>A client's secret is accepted only on the {@linkplain ClientStreams request streams} of its role. One that is
 *     limited to some markets is accepted only at the ports of servers that enforce that limit.</li>
 * <li>A session on a request stream belongs to the holder of the secret that opened it.</li>
 * <li>All replies to such a session are encrypted with that secret, and are dropped once the secret is revoked. A reply stream
 *     identifies the session by its initial term id; see {@link io.belay.transport.InboundStream#replyChannel}.</li>
 * <li>A driver whose own secret is a client secret uses it only to send requests, and also accepts the replies.</li>
 * </ol> Aeron's receiver calls the methods of this class, and Aeron's sender calls those of {@link Publications}.
 */
final class RoleGate
{
    /** The offset of the session id in data, padding and setup frames. In every frame the stream id follows the session id. */
    private static final int DATA_SESSION_OFFSET = DataHeaderFlyweight.SESSION_ID_FIELD_OFFSET;
    /** The offset of the session id in all other frames. */
    private static final int CONTROL_SESSION_OFFSET = HeaderFlyweight.MIN_HEADER_LENGTH;
    private static final int SETUP_INITIAL_TERM_OFFSET = 20;

    private final Supplier<Keyring> keyring;
    private final RequestSessions sessions;
    private final ObjIntConsumer<Secret> refusals;
    private final UnsafeBuffer feedback = new UnsafeBuffer();

    /**
     * Creates the gate of one driver.
     *
     * @param keyring  supplies the current secrets.
     * @param sessions null for the driver of a coordinator, which serves no clients.
     * @param refusals receives the secret and the stream id of each frame that a role forbids.
     */
    RoleGate(final Supplier<Keyring> keyring, final RequestSessions sessions, final ObjIntConsumer<Secret> refusals)
    {
        this.keyring = keyring;
        this.sessions = sessions;
        this.refusals = refusals;
    }

    /**
     * Returns whether a frame that arrived at a subscription's socket is permitted.
     *
     * @param secret          the secret that authenticated the frame, or null for plaintext that the keyring accepts.
     * @param enforcesMarkets whether the server at this socket enforces the markets of secrets.
     */
    boolean admits(final Secret secret, final DirectBuffer frame, final int length, final boolean enforcesMarkets)
    {
        if (null == secret || !hasIds(frame, length))
        {
            return isUnrestricted(secret) || refuse(secret, 0);
        }

        final int streamId = streamId(frame);
        final boolean isRequest = null != sessions && ClientStreams.carriesRequests(streamId);
        final boolean isPermitted = isRequest ?
            ClientStreams.permits(secret.role(), streamId) && (enforcesMarkets || secret.markets().isEmpty()) &&
                sessions.claim(sessionId(frame), secret) :
            !secret.isClient() || (isOwn(secret) && ClientStreams.carriesReplies(streamId));

        return isPermitted || refuse(secret, streamId);
    }

    /** Encrypts a status message or NAK of a subscription. Returns null if it must not be sent. */
    ByteBuffer encryptFeedback(final ByteBuffer frame, final DatagramEncryptor datagramEncryptor)
    {
        feedback.wrap(frame, frame.position(), frame.remaining());
        final boolean isForRequestStream = null != sessions && ClientStreams.carriesRequests(streamId(feedback));

        return encryptFor(isForRequestStream ? sessions.find(sessionId(feedback)) : null, frame, datagramEncryptor);
    }

    /** The publications of one socket. */
    final class Publications
    {
        private final Long2ObjectHashMap<Session> requestsByReply = new Long2ObjectHashMap<>();
        private final UnsafeBuffer sent = new UnsafeBuffer();

        /** Encrypts a frame of a publication. Returns null if it must not be sent. */
        ByteBuffer encrypt(final ByteBuffer frame, final DatagramEncryptor datagramEncryptor)
        {
            sent.wrap(frame, frame.position(), frame.remaining());
            final int streamId = streamId(sent);
            final Secret own = keyring.get().encryptionSecret();
            if (!isUnrestricted(own) && !ClientStreams.permits(own.role(), streamId))
            {
                refuse(own, streamId);

                return null;
            }

            return null != sessions && ClientStreams.carriesReplies(streamId) ?
                encryptFor(requestsOf(sent), frame, datagramEncryptor) : datagramEncryptor.encrypt(frame, own);
        }

        /**
         * Returns the request session that a publication replies to, or null. The mapping is learned from the setup frame, which
         * is the first frame of every publication. A publication that continues another one replies to the same session.
         */
        private Session requestsOf(final DirectBuffer frame)
        {
            final long key = keyOf(frame);
            Session requests = requestsByReply.get(key);
            if (null == requests && HeaderFlyweight.HDR_TYPE_SETUP == typeOf(frame))
            {
                final Session inherited =
                    requestsByReply.get(Hashing.compoundKey(SessionIds.previous(sessionId(frame)), streamId(frame)));
                requests = null != inherited ? inherited :
                    sessions.findFromAnyThread(frame.getInt(SETUP_INITIAL_TERM_OFFSET, LITTLE_ENDIAN));
                if (null != requests)
                {
                    requestsByReply.put(key, requests);
                }
            }

            return requests;
        }

        /** Like {@link RoleGate#admits}, for a status message or NAK that arrived at this socket. */
        boolean admitsFeedback(final Secret secret, final DirectBuffer frame, final int length)
        {
            if (isUnrestricted(secret) || !hasIds(frame, length))
            {
                return isUnrestricted(secret) || refuse(secret, 0);
            }

            final Session requests = requestsByReply.get(keyOf(frame));

            if (null == requests && ClientStreams.carriesReplies(streamId(frame)))
            {
                return isOwn(secret); // A client acknowledges replies for some seconds after the server has closed their stream.
            }

            return isOwn(secret) || (null != requests && requests.belongsTo(secret)) || refuse(secret, streamId(frame));
        }

        void onRemoved(final int sessionId, final int streamId)
        {
            requestsByReply.remove(Hashing.compoundKey(sessionId, streamId));
        }
    }

    private ByteBuffer encryptFor(final Session requests, final ByteBuffer frame, final DatagramEncryptor datagramEncryptor)
    {
        final Keyring current = keyring.get();
        final Secret sessionSecret = null == requests ? null : requests.secret();
        if (isUnrestricted(sessionSecret))
        {
            return datagramEncryptor.encrypt(frame, current.encryptionSecret());
        }

        final Secret accepted = current.find(sessionSecret.id());

        return null == accepted || !requests.hasMarketsOf(accepted) ? null : datagramEncryptor.encrypt(frame, accepted);
    }

    private static boolean isUnrestricted(final Secret secret)
    {
        return null == secret || !secret.isClient();
    }

    private boolean isOwn(final Secret secret)
    {
        final Secret own = keyring.get().encryptionSecret();

        return null != own && own.holder() == secret.holder();
    }

    private boolean refuse(final Secret secret, final int streamId)
    {
        refusals.accept(secret, streamId);

        return false;
    }

    private static boolean hasIds(final DirectBuffer frame, final int length)
    {
        return length >= HeaderFlyweight.MIN_HEADER_LENGTH && length >= sessionOffset(frame) + 2 * Integer.BYTES;
    }

    private static long keyOf(final DirectBuffer frame)
    {
        return Hashing.compoundKey(sessionId(frame), streamId(frame));
    }

    private static int sessionId(final DirectBuffer frame)
    {
        return frame.getInt(sessionOffset(frame), LITTLE_ENDIAN);
    }

    private static int streamId(final DirectBuffer frame)
    {
        return frame.getInt(sessionOffset(frame) + Integer.BYTES, LITTLE_ENDIAN);
    }

    private static int sessionOffset(final DirectBuffer frame)
    {
        return switch (typeOf(frame))
        {
            case HeaderFlyweight.HDR_TYPE_DATA, HeaderFlyweight.HDR_TYPE_PAD, HeaderFlyweight.HDR_TYPE_SETUP ->
                DATA_SESSION_OFFSET;
            default -> CONTROL_SESSION_OFFSET;
        };
    }

    private static int typeOf(final DirectBuffer frame)
    {
        return frame.getShort(HeaderFlyweight.TYPE_FIELD_OFFSET, LITTLE_ENDIAN) & 0xFFFF;
    }
}
