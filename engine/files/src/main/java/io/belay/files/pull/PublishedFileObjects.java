package io.belay.files.pull;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.belay.journal.Sha256;

/**
 * Names the objects that store published files in a cold tier: {@code announced/SHA256}. These objects are never deleted or
 * overwritten, so the replacement for a truncated one gets the suffix {@code .1} or {@code .2}. An empty file has no object.
 */
public final class PublishedFileObjects
{
    /** The prefix of all such objects. */
    public static final String PREFIX = "announced/";

    private static final Pattern FORM = Pattern.compile(PREFIX + "([0-9a-f]{64})(\\.[12])?");

    private PublishedFileObjects()
    {
    }

    /** Returns the names under which this content may be stored, in the order in which they are used. */
    public static List<String> namesOf(final Sha256 sha256)
    {
        final String name = PREFIX + sha256.hex();

        return List.of(name, name + ".1", name + ".2");
    }

    /** Returns the digest that an object's content must have, or null if the object does not store a published file. */
    public static Sha256 digestOf(final String objectName)
    {
        final Matcher parts = FORM.matcher(objectName);

        return parts.matches() ? new Sha256(parts.group(1)) : null;
    }
}
