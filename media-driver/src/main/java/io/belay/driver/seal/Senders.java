package io.belay.driver.seal;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * The senders that an {@link Opener} has authenticated, indexed by sender session id. Not thread-safe.
 * <p>
 * Anyone can read a session id from a header. Sessions are therefore recorded per {@linkplain Secret#holder() holder}, so that a
 * client cannot advance the replay window of another sender. Clients have a separate table, so that they cannot evict nodes.
 */
final class Senders
{
    /** The capacity of each table. When a table is full, the least recently used session is evicted. */
    static final int LIVES_MAX = 4_096;

    private final Long2ObjectHashMap<Life> ofNodes = new Long2ObjectHashMap<>();
    private final Long2ObjectHashMap<Life> ofClients = new Long2ObjectHashMap<>();
    private long openedCount;

    /** One sending agent of another driver. Its sequence continues across its sessions, so they share their replay windows. */
    static final class Sender
    {
        final long id;
        /** The highest sequence number received on any socket, so that an idle socket does not accept old datagrams. */
        long highestCount;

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
    static final class Life
    {
        final Sender sender;
        private final long number;
        private final Int2ObjectHashMap<Key> keys = new Int2ObjectHashMap<>();
        private Life next;
        private boolean isRecorded;
        private long lastOpened;

        private Life(final long number, final Sender sender)
        {
            this.number = number;
            this.sender = sender;
        }

        @SuppressWarnings("ReferenceEquality") // Each reload of the file creates new secrets, so identity detects a reload.
        Key key(final Secret secret)
        {
            final Key key = keys.computeIfAbsent(secret.id(), (final int id) -> new Key());
            if (secret != key.secret)
            {
                key.secret = secret;
                key.cipher = secret.cipher(number);
            }

            return key;
        }
    }

    /** Returns the session with this id if it is recorded or directly follows a recorded one, and otherwise null. */
    Life find(final long number, final Secret secret)
    {
        final Long2ObjectHashMap<Life> table = tableOf(secret);
        final Life recorded = table.get(number ^ secret.holder());
        if (null != recorded)
        {
            return recorded;
        }

        final Life previous = table.get((number - 1) ^ secret.holder());
        if (null != previous && null == previous.next)
        {
            previous.next = new Life(number, previous.sender);
        }

        return null == previous ? null : previous.next;
    }

    /** Returns a session for an unknown sender, without recording it. */
    static Life ofUnknownSender(final long number, final Secret secret)
    {
        return new Life(number, new Sender(number ^ secret.holder()));
    }

    void onAuthentic(final Life life, final Secret secret, final long count)
    {
        if (!life.isRecorded)
        {
            final Long2ObjectHashMap<Life> table = tableOf(secret);
            if (LIVES_MAX == table.size())
            {
                final Life oldest = Collections.min(table.values(), Comparator.comparingLong((each) -> each.lastOpened));
                oldest.isRecorded = false;
                table.values().removeIf((each) -> !each.isRecorded);
            }

            table.put(life.number ^ secret.holder(), life);
            life.isRecorded = true;
        }

        life.lastOpened = ++openedCount;
        life.sender.highestCount = Math.max(life.sender.highestCount, count);
    }

    /** Returns the sender of each recorded session. */
    List<Sender> all()
    {
        return Stream.concat(ofNodes.values().stream(), ofClients.values().stream()).map((life) -> life.sender).toList();
    }

    private Long2ObjectHashMap<Life> tableOf(final Secret secret)
    {
        return secret.isClient() ? ofClients : ofNodes;
    }
}
