package io.belay.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Copies of a ring change independently, and each behaves like a list. */
class FrameRingTest
{
    /** Includes the limits of the one-word encoding. */
    private static final long[] STEPS = {0, -1, 1_000, (1 << 20) - 1, 1 << 20, (1 << 26) - 1, 1 << 26, Long.MIN_VALUE};

    private record Frame(long sequence, long txid, int crc)
    {
    }

    private record Pair(FrameRing ring, List<Frame> model)
    {
        void step(final SplittableRandom random)
        {
            final int roll = random.nextInt(100);
            if (roll < 60 || model.isEmpty())
            {
                final Frame frame = next(random);
                ring.add(frame.sequence, frame.txid, frame.crc);
                model.add(frame);
            }
            else if (roll < 90)
            {
                ring.removeOldest();
                model.remove(0);
            }
            else
            {
                model.remove(model.size() - 1);
                ring.truncate(model.size());
            }

            if (0 == random.nextInt(2_000))
            {
                model.subList(Math.min(model.size(), random.nextInt(40)), model.size()).clear();
                ring.truncate(model.size());
            }

            ring.trim();
            if (!model.isEmpty() && 0 == random.nextInt(10))
            {
                final int from = random.nextInt(model.size());
                final long sequence = model.get(random.nextInt(model.size())).sequence + random.nextInt(2);
                assertEquals(
                    IntStream.range(from, model.size()).filter((i) -> model.get(i).sequence == sequence).findFirst().orElse(-1),
                    ring.indexOf(sequence, from));
            }
        }

        private Frame next(final SplittableRandom random)
        {
            final Frame last = model.isEmpty() ? new Frame(0, 0, 0) : model.get(model.size() - 1);

            return new Frame(last.sequence + difference(random), last.txid + difference(random), random.nextInt());
        }

        private static long difference(final SplittableRandom random)
        {
            return random.nextInt(4) > 0 ? 1 : STEPS[random.nextInt(STEPS.length)];
        }

        void check()
        {
            assertEquals(model.size(), ring.size());
            for (int i = 0; i < model.size(); i++)
            {
                assertEquals(model.get(i), new Frame(ring.sequence(i), ring.txid(i), ring.crc(i)));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void shouldMatchListModel(final long seed)
    {
        final SplittableRandom random = new SplittableRandom(seed);
        final List<Pair> pairs = new ArrayList<>(List.of(new Pair(new FrameRing(), new ArrayList<>())));
        for (int i = 0; i < 40_000; i++)
        {
            final int index = random.nextInt(pairs.size());
            final Pair pair = pairs.get(index);
            pair.step(random);
            if (0 == random.nextInt(500))
            {
                final Pair copy = new Pair(new FrameRing(), new ArrayList<>(pair.model));
                copy.ring.copyFrom(pair.ring);
                if (pairs.size() < 4)
                {
                    pairs.add(copy);
                }
                else
                {
                    pairs.set((index + 1) % pairs.size(), copy);
                }

                pairs.forEach(Pair::check);
            }
        }

        pairs.forEach(Pair::check);
    }

    @Test
    void shouldDecodeAChangeAfterARunLongerThanItsFrameNumberCanCount()
    {
        final FrameRing ring = new FrameRing();
        for (int i = 0; i < 600_000; i++)
        {
            ring.add(i + i / 270_000, i, i);
            final int oldest = i - ClientWindow.CAPACITY;
            if (oldest >= 0)
            {
                ring.removeOldest();
                assertEquals(oldest + oldest / 270_000, ring.removedSequence());
            }
        }
    }
}
