package io.belay.redis.access;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.belay.support.internal.NamePatterns;
import io.belay.support.text.InputText;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The content of a password file. A user may have several lines, so that a password can be replaced gradually. Immutable. */
public final class Users
{
    private static final String HASH_PREFIX = "sha256:";
    private static final Pattern NAME = Pattern.compile("[!-~]{1,64}");
    private static final Pattern HASH =
        Pattern.compile(HASH_PREFIX + "([0-9a-f]{64})(?:[\\s\\p{Z}]+#.*)?", Pattern.CASE_INSENSITIVE);
    private static final Pattern COMMENT = Pattern.compile("[\\s\\p{Z}]#");

    private final Map<String, List<User>> linesByName = new HashMap<>();
    private final List<String> warnings = new ArrayList<>();

    /**
     * Parses a password file.
     *
     * @param mayBeEmpty whether a file without users is valid. It admits nobody.
     * @throws IllegalArgumentException if it is invalid. The message never quotes the file, which holds secrets.
     */
    public Users(final Path file, final byte[] content, final boolean mayBeEmpty)
    {
        final List<String> lines = WatchedFiles.text(content).lines().map(InputText::stripped).toList();
        for (int i = 0; i < lines.size(); i++)
        {
            if (!lines.get(i).isEmpty() && !lines.get(i).startsWith("#"))
            {
                final User user = parse(lines.get(i), file + ", line " + (i + 1) + ": ");
                linesByName.computeIfAbsent(user.name(), (name) -> new ArrayList<>()).add(user);
            }
        }

        if (linesByName.isEmpty())
        {
            final String remedy = ": add a line such as 'default read-write PASSWORD'";
            if (!mayBeEmpty)
            {
                throw new IllegalArgumentException(file + " has no users" + remedy);
            }

            warnings.add(file + " has no users, so nobody can log in" + remedy);
        }
    }

    private User parse(final String line, final String where)
    {
        final String[] fields = line.split("[\\s\\p{Z}]+", 3);
        final String[] role = fields[Math.min(1, fields.length - 1)].split(":", 2);
        if (fields.length < 3 || !Set.of("read-only", "read-write").contains(role[0]))
        {
            throw new IllegalArgumentException(where + "expected NAME ROLE PASSWORD, where ROLE is read-only or read-write");
        }

        if (!NAME.matcher(fields[0]).matches())
        {
            throw new IllegalArgumentException(where + "a user name must have 1 to 64 printable ASCII characters");
        }

        if (fields[2].indexOf('\uFFFD') >= 0)
        {
            throw new IllegalArgumentException(where + "the password is not valid UTF-8: save the file in that encoding");
        }

        final NamePatterns keys = 1 == role.length ? NamePatterns.ALL : NamePatterns.parse(role[1], Users::isLiteral);
        if (null == keys)
        {
            throw new IllegalArgumentException(where + "the role's colon must be followed by " + NamePatterns.RULE +
                ", such as read-only:limit/*,BTC-USD. They consist of printable ASCII characters other than ?, [ and \\");
        }

        return new User(fields[0], "read-write".equals(role[0]), hashOf(fields[2], where), keys);
    }

    /** Redis would take these characters for a pattern. */
    private static boolean isLiteral(final String key)
    {
        return key.chars().noneMatch((c) -> "?[\\".indexOf(c) >= 0);
    }

    private String hashOf(final String password, final String where)
    {
        final Matcher hash = HASH.matcher(password);
        if (hash.matches())
        {
            return hash.group(1).toLowerCase(Locale.ROOT);
        }

        if (password.startsWith(HASH_PREFIX))
        {
            throw new IllegalArgumentException(where + HASH_PREFIX + " must be followed by exactly 64 hexadecimal digits");
        }

        if (password.toLowerCase(Locale.ROOT).startsWith(HASH_PREFIX))
        {
            warnings.add(where + "the password is taken literally, because a hash has exactly 64 hexadecimal digits");
        }
        else if (COMMENT.matcher(password).find())
        {
            warnings.add(where + "the text from '#' on is part of the password: put a comment on a line of its own, or give " +
                "the password as " + HASH_PREFIX + "HASH");
        }

        return User.hash(password.getBytes(UTF_8));
    }

    /** Returns what is valid but probably unintended. No warning quotes the file. */
    public List<String> warnings()
    {
        return List.copyOf(warnings);
    }

    public boolean hasName(final String name)
    {
        return linesByName.containsKey(name);
    }

    /** Returns the line that has this name and password, or null. */
    public User authenticate(final String name, final byte[] password)
    {
        return find(name, User.hash(password));
    }

    /** Returns the line that has the name and the password of a user of an earlier version of the file, or null. */
    public User renew(final User user)
    {
        return find(user.name(), user.passwordHash());
    }

    private User find(final String name, final String hash)
    {
        return linesByName.getOrDefault(name, List.of()).stream()
            .filter((user) -> MessageDigest.isEqual(hash.getBytes(US_ASCII), user.passwordHash().getBytes(US_ASCII)))
            .findFirst().orElse(null);
    }
}
