package io.belay.support.text;

import java.util.Collection;
import java.util.Locale;

/**
 * Suggests the intended key for a misspelled one.
 */
public final class Spelling
{
    private static final int SUGGESTION_DISTANCE_MAX = 4;
    private static final int TYPO_DISTANCE_MAX = 2;

    private Spelling()
    {
    }

    /**
     * Returns the known key that is most similar to an unknown one.
     *
     * @param key        the unknown key.
     * @param candidates the known keys.
     * @return the closest candidate, or null if none is similar.
     */
    public static String nearest(final String key, final Collection<String> candidates)
    {
        String best = null;
        int bestDistance = SUGGESTION_DISTANCE_MAX + 1;
        for (final String candidate : candidates)
        {
            final int distance = distance(key, candidate);
            if (distance < bestDistance)
            {
                bestDistance = distance;
                best = candidate;
            }
        }

        return best;
    }

    /**
     * Returns whether two keys are so similar that the difference must be a typo.
     *
     * @param key       the key as written.
     * @param candidate the key that may have been intended, or null.
     * @return false if the candidate is null or too different.
     */
    public static boolean isTypo(final String key, final String candidate)
    {
        return null != candidate && distance(key, candidate) <= TYPO_DISTANCE_MAX;
    }

    /** Returns the Levenshtein distance, ignoring case and treating '.', '_' and '-' as equal. */
    private static int distance(final String one, final String other)
    {
        final String a = normalise(one);
        final String b = normalise(other);
        int[] previous = new int[b.length() + 1];
        for (int j = 0; j <= b.length(); j++)
        {
            previous[j] = j;
        }

        for (int i = 1; i <= a.length(); i++)
        {
            final int[] current = new int[b.length() + 1];
            current[0] = i;
            for (int j = 1; j <= b.length(); j++)
            {
                final int change = previous[j - 1] + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
                current[j] = Math.min(change, 1 + Math.min(previous[j], current[j - 1]));
            }

            previous = current;
        }

        return previous[b.length()];
    }

    private static String normalise(final String key)
    {
        return key.toLowerCase(Locale.ROOT).replace('_', '.').replace('-', '.');
    }
}
