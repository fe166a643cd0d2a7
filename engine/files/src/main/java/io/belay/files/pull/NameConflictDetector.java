package io.belay.files.pull;

import java.text.Normalizer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * Detects a new file or directory name that differs from a known one only by case or by Unicode normalization.
 * <p>
 * {@code files add} warns about such names. The {@link Manifest} must not reject them: every version has to derive the same files
 * from the same announcements.
 */
public final class NameConflictDetector
{
    private final Set<String> known = new HashSet<>();
    private final Map<String, String> byFolded = new HashMap<>();

    /** Starts with the names of the published files. */
    public NameConflictDetector(final Manifest manifest)
    {
        manifest.all().forEach((file) -> add(file.name()));
    }

    /** Returns the composed form (NFC), which is equal for names that look the same. */
    public static String normalized(final String name)
    {
        return Normalizer.normalize(name, Normalizer.Form.NFC);
    }

    /**
     * Records a name and its parent directories. Returns a description of the conflict, worded to follow the name in a sentence,
     * or null if there is none.
     */
    public String add(final String name)
    {
        String conflict = null;
        for (int end = name.length(); end > 0 && known.add(name.substring(0, end)); end = name.lastIndexOf('/', end - 1))
        {
            final String path = name.substring(0, end);
            final String other = byFolded.putIfAbsent(normalized(path).toLowerCase(Locale.ROOT), path);
            if (null != other)
            {
                conflict = "conflicts with '" + other + "', which differs only by " +
                    (normalized(other).equals(normalized(path)) ? "Unicode normalization (NFC and NFD)" : "case") +
                    ": rename it, or remove the other";
            }
        }

        return conflict;
    }
}
