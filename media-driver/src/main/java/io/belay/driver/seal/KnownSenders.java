package io.belay.driver.seal;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * The senders that an {@link DatagramDecryptor} has authenticated, indexed by sender session id. Not thread-safe.
 * <p>
 * Anyone can read a session id from a header. Sessions are therefore recorded per {@linkplain Secret#holder() holder}, so that a
 * client cannot advance the replay window of another sender. Clients have a separate table, so that they cannot evict nodes.
 */
final class KnownSenders
{
    /** The capacity of each table. When a table is full, the least recently used session is evicted. */
    static final int SESSIONS_MAX = 4_096;

    private final Long2ObjectHashMap<SenderSession> nodeSessions = new Long2ObjectHashMap<>();
    private final Long2ObjectHashMap<SenderSession> clientSessions = new Long2ObjectHashMap<>();
    private long authenticatedCount;

    /** One sending agent of another driver. Its sequence continues across its sessions, so they share their replay windows. */
    static final class Sender
    {
        final long id;
        /** The highest sequence number received on any socket, so that an idle socket does not accept old datagrams. */
        long highestSequence;

        Sender(final long id)
        {
            this.id = id;
        }
    }

    /** The key of one sender session for one secret. */
    static final class Key
    {
        Gcm cipher;
        long failureCount;
        private Secret secret;
    }

    /** The period between two key rotations of a sender. */
    static final class SenderSession
    {
        final Sender sender;
        private final long sessionId;
        private final Int2ObjectHashMap<Key> keys = new Int2ObjectHashMap<>();
        private SenderSession next;
        private boolean isRecorded;
        private long lastUsed;

        private SenderSession(final long sessionId, final Sender sender)
        {
            this.sessionId = sessionId;
            this.sender = sender;
        }

        @SuppressWarnings("ReferenceEquality") // Each reload of the file creates new secrets, so identity detects a reload.
        Key key(final Secret secret)
        {
            final Key key = keys.computeIfAbsent(secret.id(), (final int id) -> new Key());
            if (secret != key.secret)
            {
                key.secret = secret;
                key.cipher = secret.cipher(sessionId);
            }

            return key;
        }
    }

    /** Returns the session with this id if it is recorded or directly follows a recorded one, and otherwise null. */
    SenderSession find(final long sessionId, final Secret secret)
    {
        final Long2ObjectHashMap<SenderSession> table = tableOf(secret);
        final SenderSession recorded = table.get(sessionId ^ secret.holder());
        if (null != recorded)
        {
            return recorded;
        }

        final SenderSession previous = table.get((sessionId - 1) ^ secret.holder());
        if (null != previous && null == previous.next)
        {
            previous.next = new SenderSession(sessionId, previous.sender);
        }

        return null == previous ? null : previous.next;
    }

    /** Returns a session for an unknown sender, without recording it. */
    static SenderSession ofUnknownSender(final long sessionId, final Secret secret)
    {
        return new SenderSession(sessionId, new Sender(sessionId ^ secret.holder()));
    }

    void onAuthentic(final SenderSession session, final Secret secret, final long sequence)
    {
        if (!session.isRecorded)
        {
            final Long2ObjectHashMap<SenderSession> table = tableOf(secret);
            if (SESSIONS_MAX == table.size())
            {
                final SenderSession oldest = Collections.min(table.values(), Comparator.comparingLong((each) -> each.lastUsed));
                oldest.isRecorded = false;
                table.values().removeIf((each) -> !each.isRecorded);
            }

            table.put(session.sessionId ^ secret.holder(), session);
            session.isRecorded = true;
        }

        session.lastUsed = ++authenticatedCount;
        session.sender.highestSequence = Math.max(session.sender.highestSequence, sequence);
    }

    /** Returns the sender of each recorded session. */
    List<Sender> all()
    {
        return Stream.concat(nodeSessions.values().stream(), clientSessions.values().stream()).map((session) -> session.sender)
            .toList();
    }

    private Long2ObjectHashMap<SenderSession> tableOf(final Secret secret)
    {
        return secret.isClient() ? clientSessions : nodeSessions;
    }
}
