package io.belay.support.internal;

import java.util.function.Predicate;

/**
 * The markets or keys to which a role is limited: names, and prefixes that end with {@code *}, separated by commas. Letter case
 * matters. Immutable, and matching allocates nothing.
 */
public final class NamePatterns
{
    /** No limit. Its text is empty. */
    public static final NamePatterns ALL = new NamePatterns("");
    public static final String RULE = "a list of names, and of prefixes that end with *, separated by commas without spaces";

    private static final char WILDCARD = '*';

    private final String text;
    private final String[] patterns;

    private NamePatterns(final String text)
    {
        this.text = text;
        patterns = text.split(",", -1);
    }

    /** Returns the patterns of a list that has already been validated, or {@link #ALL} if it is empty. */
    public static NamePatterns of(final String text)
    {
        return text.isEmpty() ? ALL : new NamePatterns(text);
    }

    /**
     * Parses a list. A lone {@code *} is invalid, so that there is only one way to write that a role has no limit.
     *
     * @param isName tests a name or a prefix, which consists of printable ASCII characters.
     * @return null if the list is empty or invalid.
     */
    public static NamePatterns parse(final String text, final Predicate<String> isName)
    {
        final NamePatterns parsed = new NamePatterns(text);
        for (final String pattern : parsed.patterns)
        {
            final String name = pattern.substring(0, literalLength(pattern));
            if (name.isEmpty() || !name.chars().allMatch((c) -> c > ' ' && c <= '~' && WILDCARD != c) || !isName.test(name))
            {
                return null;
            }
        }

        return parsed;
    }

    private static int literalLength(final String pattern)
    {
        return pattern.length() - (isPrefix(pattern) ? 1 : 0);
    }

    private static boolean isPrefix(final String pattern)
    {
        return !pattern.isEmpty() && WILDCARD == pattern.charAt(pattern.length() - 1);
    }

    public boolean isLimited()
    {
        return !text.isEmpty();
    }

    public boolean matches(final String name)
    {
        for (final String pattern : patterns)
        {
            if (isPrefix(pattern) ? name.regionMatches(0, pattern, 0, literalLength(pattern)) : name.equals(pattern))
            {
                return true;
            }
        }

        return !isLimited();
    }

    public boolean matches(final byte[] key)
    {
        return matches(key, false);
    }

    /** Returns whether every key that begins with these bytes matches. */
    public boolean matchesAllWithPrefix(final byte[] prefix)
    {
        return matches(prefix, true);
    }

    private boolean matches(final byte[] bytes, final boolean needsPrefix)
    {
        for (final String pattern : patterns)
        {
            final int length = literalLength(pattern);
            boolean isMatch = isPrefix(pattern) ? bytes.length >= length : !needsPrefix && bytes.length == length;
            for (int i = 0; isMatch && i < length; i++)
            {
                isMatch = bytes[i] == pattern.charAt(i);
            }

            if (isMatch)
            {
                return true;
            }
        }

        return !isLimited();
    }

    @Override
    public boolean equals(final Object other)
    {
        return other instanceof NamePatterns list && text.equals(list.text);
    }

    @Override
    public int hashCode()
    {
        return text.hashCode();
    }

    @Override
    public String toString()
    {
        return text;
    }
}
