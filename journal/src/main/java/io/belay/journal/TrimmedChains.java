package io.belay.journal;

import java.util.BitSet;

/** Decides which old epochs remain when an {@link EpochChain} is trimmed. */
final class TrimmedChains
{
    private TrimmedChains()
    {
    }

    /** Returns a trimmed copy, without the base; see {@link EpochChain#trimBefore}. */
    static EpochChain trim(final EpochChain chain, final int index)
    {
        final BitSet kept = kept(chain, index);
        final EpochChain trimmed = new EpochChain();
        for (int i = 0; i < chain.size(); i++)
        {
            if (kept.get(i))
            {
                trimmed.addFrom(chain, i);
            }
            else if (kept.get(i - 1))
            {
                trimmed.add(chain.epoch(i), chain.position(i), chain.firstTxid(i), EpochChain.TRIMMED_JOURNAL_ID, 0);
            }

            if (chain.isEstablished(i))
            {
                trimmed.establish(trimmed.epoch(trimmed.size() - 1));
            }
        }

        return trimmed;
    }

    /** Returns a copy with at most the given number of elements, unless the epochs that must remain are more. */
    static EpochChain fit(final EpochChain chain, final int sizeMax)
    {
        EpochChain trimmed = chain;
        int index = 0;
        while (trimmed.size() > sizeMax && index < chain.size() - 1)
        {
            index = Math.min(index + trimmed.size() - sizeMax, chain.size() - 1);
            trimmed = trim(chain, index);
        }

        return trimmed;
    }

    private static BitSet kept(final EpochChain chain, final int index)
    {
        final BitSet kept = new BitSet();
        kept.set(0);
        kept.set(index, chain.size());
        kept.set(Math.max(0, chain.newestEstablished()));
        int established = -1;
        int withLastFrame = 0;
        for (int i = 0; i < chain.size(); i++)
        {
            if (isForced(chain, i))
            {
                kept.set(Math.max(0, established), i + 1); // The discarded history branches off in one of these.
            }

            if (chain.isEstablished(i) && established < 0)
            {
                kept.set(i);
            }
            established = chain.isEstablished(i) ? i : established;
            withLastFrame = chain.firstTxid(i) < chain.firstTxid(index) ? i : withLastFrame;
        }
        kept.set(withLastFrame); // The snapshot and the readers of an idle market are at this frame.

        return kept;
    }

    /** Returns the index of the newest forced promotion up to an index, or that of the origin if there is none. */
    static int branchOf(final EpochChain chain, final int index)
    {
        int i = index;
        while (i > 0 && !isForced(chain, i))
        {
            i--;
        }

        return i;
    }

    private static boolean isForced(final EpochChain chain, final int index)
    {
        return index > 0 && !chain.isTrimmed(index - 1) &&
            EpochAllocator.isForcedStep(chain.epoch(index - 1), chain.epoch(index));
    }
}
