package io.belay.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

import io.belay.journal.JournalReader;
import io.belay.journal.MemoryJournal;
import io.belay.replication.log.OwnerState;
import io.belay.replication.log.ReplicationException;
import io.belay.wire.Crc32c;
import io.belay.wire.Defect;
import io.belay.wire.Entry;
import io.belay.wire.MessageCorruptor;
import io.belay.wire.MessageGuard;
import org.agrona.concurrent.UnsafeBuffer;

/** A running owner and standby, into whose streams a test injects corrupted copies of their own messages. */
public final class FuzzedWire
{
    private static final int RECENT = 60;
    private static final int OPENING_STEPS = 40;
    private static final int SETTLE_STEPS = 4000;

    private final Random random;
    private final MessageCorruptor corruptor;
    private final TestCluster cluster = TestCluster.live();
    private final Map<Long, String> texts = new TreeMap<>();
    private final List<String> injected = new ArrayList<>();
    private final Stream toStandby = new Stream("to the standby", cluster.wal, cluster.betaWal);
    private final Stream toOwner = new Stream("to the owner", cluster.betaAcks, cluster.lastBetaAcks());
    private final Stream toNode = new Stream("from a client", cluster.appends, null);

    public FuzzedWire(final Random random)
    {
        this.random = random;
        corruptor = new MessageCorruptor(random);

        // Restart the stream, so that the handshake messages are among the copies.
        cluster.wal.restart(0);
        for (int i = 0; i < OPENING_STEPS; i++)
        {
            step();
        }

        work(3);
    }

    /** Appends frames, and runs a few duty cycles after each. */
    public void work(final int appends)
    {
        for (int i = 0; i < appends; i++)
        {
            final String text = "text " + texts.size();
            texts.put(cluster.append(text), text);
            cluster.run(1 + random.nextInt(4));
        }
    }

    /** Injects a message that fails validation or its checksum. */
    public void injectRecognizable()
    {
        final Stream stream = anyStream();
        final byte[] message = stream.any();
        byte[] corrupted = corruptor.of(message);
        while (!isRecognizable(corrupted))
        {
            corrupted = corruptor.of(message);
        }

        inject(stream, corrupted);
    }

    /** Injects a corrupted message, which may still look valid. */
    public void inject()
    {
        final Stream stream = anyStream();
        inject(stream, corruptor.of(0 == random.nextInt(10) ? corruptor.anySample() : stream.any()));
    }

    private Stream anyStream()
    {
        return switch (random.nextInt(3))
        {
            case 0 -> toStandby;
            case 1 -> toOwner;
            default -> toNode;
        };
    }

    private void inject(final Stream stream, final byte[] message)
    {
        injected.add(stream.name + ' ' + HexFormat.of().formatHex(message));
        stream.put(message);
    }

    public static boolean isRecognizable(final byte[] message)
    {
        final UnsafeBuffer buffer = new UnsafeBuffer(message);
        if (Defect.NONE != MessageGuard.check(buffer, 0, message.length))
        {
            return true;
        }

        return Entry.isEntry(Entry.templateId(buffer, 0)) && !new Crc32c().matches(buffer, 0, message.length);
    }

    /** Asserts that every reported error is a deliberate rejection with a message. */
    public void checkErrors()
    {
        for (final Throwable error : cluster.errors)
        {
            final boolean isTyped = error instanceof IllegalArgumentException ||
                error instanceof IllegalStateException || error instanceof ReplicationException;
            if (!isTyped || null == error.getMessage() || error.getMessage().contains("cannot become"))
            {
                throw new AssertionError("unexpected error: " + error, error);
            }
        }
    }

    /** Asserts that every acknowledged frame is in the owner's journal, and optionally in the standby's. */
    public void checkAcknowledged(final boolean isInBoth)
    {
        final List<String> atAlpha = TestCluster.frames(cluster.alphaJournal);
        final List<String> atBeta = TestCluster.frames(cluster.betaJournal);
        for (final Map.Entry<Long, Long> durable : cluster.durable.entrySet())
        {
            final String frame = durable.getKey() + ":" + texts.get(durable.getValue());
            assertTrue(atAlpha.contains(frame), () -> frame + " is acknowledged, and not in the owner's journal");
            assertTrue(
                !isInBoth || atBeta.contains(frame), () -> frame + " is acknowledged, and not in the standby's journal");
        }
    }

    /** Asserts that every entry in both journals is intact. */
    public void checkJournals()
    {
        checkJournal(cluster.alphaJournal);
        checkJournal(cluster.betaJournal);
    }

    private static void checkJournal(final MemoryJournal journal)
    {
        final Crc32c crc = new Crc32c();
        try (JournalReader reader = journal.newReader(1))
        {
            reader.poll((sequence, buffer, offset, length) ->
            {
                assertEquals(Defect.NONE, Entry.check(buffer, offset, length), () -> "sequence " + sequence);
                assertTrue(crc.matches(buffer, offset, length), () -> "sequence " + sequence);

                return true;
            }, Integer.MAX_VALUE);
        }
    }

    /** Asserts that the market becomes live again, and that every append gets an outcome. */
    public void checkRecovers()
    {
        texts.put(cluster.append("after"), "after");
        for (int i = 0; OwnerState.LIVE != cluster.view.state() || !texts.equals(outcomes()); i++)
        {
            assertFalse(i > SETTLE_STEPS, () -> cluster.view.state() + ": " + cluster.view.problem() + ", " +
                cluster.outcomes + cluster.errors);
            cluster.nowNs += TestCluster.HEARTBEAT_NS / 4;
            cluster.step();
        }
    }

    /** The appends that were acknowledged or refused, with their texts. */
    private Map<Long, String> outcomes()
    {
        final Map<Long, String> ended = new TreeMap<>();
        for (final String outcome : cluster.outcomes)
        {
            final long sequence = Long.parseLong(outcome.substring(0, outcome.indexOf(' ')));
            if (texts.containsKey(sequence))
            {
                ended.put(sequence, texts.get(sequence));
            }
        }

        return ended;
    }

    public void step()
    {
        cluster.nowNs += TestCluster.HEARTBEAT_NS / 4;
        cluster.run(3);
    }

    public String injected()
    {
        return String.join("\n", injected);
    }

    public boolean wasDetected()
    {
        return !cluster.errors.isEmpty();
    }

    /** A stream, and copies of its recent messages. */
    private static final class Stream
    {
        private final String name;
        private final Pipe pipe;
        private final Pipe.Receiver receiver;
        private final Pipe.Receiver tap;
        private final List<byte[]> recent = new ArrayList<>();
        private final Map<Integer, byte[]> ofKind = new TreeMap<>();
        private int next;

        Stream(final String name, final Pipe pipe, final Pipe.Receiver receiver)
        {
            this.name = name;
            this.pipe = pipe;
            this.receiver = receiver;
            tap = pipe.listen(null);
        }

        private void remember()
        {
            final List<byte[]> carried = tap.takeAll();
            recent.addAll(carried);
            carried.forEach(message -> ofKind.put(Entry.templateId(new UnsafeBuffer(message), 0), message));
            while (recent.size() > RECENT)
            {
                recent.remove(0);
            }
        }

        byte[] any()
        {
            remember();
            if (0 == ++next % 2)
            {
                final List<byte[]> kinds = List.copyOf(ofKind.values());

                return kinds.get(next / 2 % kinds.size());
            }

            next += 6; // Skip ahead, because adjacent messages are similar.

            return recent.get(next % recent.size());
        }

        void put(final byte[] message)
        {
            if (null == receiver)
            {
                remember();
                pipe.offer(new UnsafeBuffer(message), 0, message.length);
                tap.takeAll(); // Do not keep a copy, which would be corrupted a second time.
            }
            else
            {
                receiver.inject(message);
            }
        }
    }
}
