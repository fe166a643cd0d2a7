package io.belay.driver;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

import io.belay.driver.seal.Keyring;
import io.belay.driver.seal.Role;
import io.belay.driver.seal.Secret;
import io.belay.support.api.Internal;
import io.belay.support.internal.NamePatterns;
import io.belay.support.text.InputText;
import io.belay.wire.MarketId;

/**
 * Reads and validates the file with a cluster's secrets, one per line. The first line is used to encrypt, and every line is
 * accepted for decryption. The line {@code plain} stands for plaintext, and {@code #} starts a comment.
 * <p>
 * A secret may be preceded by a role, and the role may be followed by a name. They come first so that a truncated line is
 * rejected instead of becoming a secret without a role. For the same reason, {@code markets LIST} precedes the role that it
 * limits. Versions up to 0.3.0 reject such a line, and every truncated form of it.
 * <p>
 * Messages from this class never include the content of a line.
 */
@Internal
public final class SecretFile
{
    /** The warning for a driver that accepts plaintext although its configuration requires encryption. */
    public static final String PLAINTEXT_ACCEPTED_WARNING = LinkConfig.ENCRYPTED_SETTING + ", but the secret file has the line " +
        "'plain': anyone who reaches the ports can read and write without a secret. Remove that line once all drivers encrypt";

    /** Makes a secret recognizable, so that it is kept out of messages if it was pasted in the wrong place. */
    private static final String PREFIX = "belay-secret-";
    private static final Pattern GENERATED_SECRET = Pattern.compile(PREFIX + "[0-9a-f]{64}");
    private static final Pattern COMMENT = Pattern.compile("(^|\\s)#.*");
    private static final Pattern QUOTED = Pattern.compile("^([\"'])(.*)\\1$");
    /** A name is shorter than any secret, so that a secret cannot be mistaken for a name and displayed. */
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,30}");
    private static final String NAME_RULE = "a name is 1 to 31 letters, digits or ._-";
    private static final Pattern BLANKS = Pattern.compile("[ \\t]+");
    /** A longer first word is assumed to be a secret rather than a misspelled role. */
    private static final int ROLE_LENGTH_MAX = 16;
    private static final String PLAIN = "plain";
    private static final String MARKETS = "markets";
    private static final int MARKETS_LENGTH_MAX = 4096;
    private static final String MARKETS_RULE = "the markets are " + NamePatterns.RULE + ", such as BTC-USD,fx/*, of at most " +
        MARKETS_LENGTH_MAX + " characters";
    private static final String REMEDY = "generate a secret with 'belay link new'";
    private static final int SECRET_BYTES_MIN = 32;
    private static final int LINES_MAX = 256;
    private static final int FILE_BYTES_MAX = 64 * 1024;

    private final LinkConfig config;
    private final Path file;

    /**
     * Creates a reader for the secret file of a configuration, which must name one.
     */
    public SecretFile(final LinkConfig config)
    {
        this.config = config;
        file = config.secretFile();
    }

    /** Returns a new secret of 256 random bits, formatted as a line of the file. */
    public static String newSecret()
    {
        final byte[] bytes = new byte[SECRET_BYTES_MIN];
        new SecureRandom().nextBytes(bytes);

        return PREFIX + HexFormat.of().formatHex(bytes);
    }

    /**
     * Returns a line with a new secret for one holder.
     *
     * @param name the holder's name; may be empty.
     * @throws IllegalArgumentException if the name is not valid.
     */
    public static String newLine(final Role role, final String name)
    {
        if (!name.isEmpty() && !NAME.matcher(name).matches())
        {
            throw new IllegalArgumentException(NAME_RULE);
        }

        return (role + " " + name).strip() + " " + newSecret();
    }

    /**
     * Returns a line with a new secret whose role is limited to some markets.
     *
     * @throws IllegalArgumentException if the name or the list is not valid, or the role is a node's.
     */
    public static String newLine(final Role role, final String name, final String markets)
    {
        if (Role.NODE == role || !isMarketList(markets))
        {
            throw new IllegalArgumentException(
                Role.NODE == role ? "only the roles read and append can be limited" : MARKETS_RULE);
        }

        return MARKETS + " " + markets + " " + newLine(role, name);
    }

    private static boolean isMarketList(final String text)
    {
        return text.length() <= MARKETS_LENGTH_MAX && null != NamePatterns.parse(text, MarketId::isName);
    }

    /** Returns whether a text contains a secret in the format of {@link #newSecret}. */
    public static boolean containsSecret(final String text)
    {
        return GENERATED_SECRET.matcher(text).find();
    }

    /**
     * Reads and parses the file.
     *
     * @throws DriverRefusedException if the file is unreadable or invalid; the message names the file, the problem and the
     *         remedy.
     */
    public Keyring read()
    {
        return parse(text());
    }

    /**
     * Returns one warning for each security weakness of the file that does not prevent a driver from starting.
     *
     * @throws DriverRefusedException as {@link #read} does.
     */
    public List<String> warnings()
    {
        return warnings(text());
    }

    List<String> warnings(final String text)
    {
        final Keyring keyring = parse(text);
        final List<String> warnings = new ArrayList<>();
        if (keyring.takesPlain() && LinkConfig.Mode.SEALED == config.mode())
        {
            warnings.add(PLAINTEXT_ACCEPTED_WARNING);
        }
        else if (keyring.takesPlain() && keyring.secrets().stream().anyMatch(Secret::isClient))
        {
            warnings.add(this + " has roles and the line 'plain': a client that sends plaintext may do everything. Remove that " +
                "line once all drivers encrypt");
        }

        final List<String> lines = text.lines().map(SecretFile::content).toList();
        for (int number = 1; number <= lines.size(); number++)
        {
            final String line = lines.get(number - 1);
            if (!line.isEmpty() && !PLAIN.equalsIgnoreCase(line) && !containsSecret(line))
            {
                warnings.add(this + " has a secret in line " + number + " that 'belay link new' did not generate. Unless it is " +
                    "random, it can be guessed from one recorded datagram: replace it");
            }
        }

        return warnings;
    }

    /** Returns whether the file is a regular file that is rejected because all users can read or write it. */
    public boolean isWorldAccessible()
    {
        try
        {
            return isWorldAccessible(Files.readAttributes(file, PosixFileAttributes.class));
        }
        catch (final IOException ex)
        {
            return false;
        }
    }

    private static boolean isWorldAccessible(final PosixFileAttributes attributes)
    {
        return attributes.isRegularFile() && (attributes.permissions().contains(PosixFilePermission.OTHERS_READ) ||
            attributes.permissions().contains(PosixFilePermission.OTHERS_WRITE));
    }

    String text()
    {
        try
        {
            final PosixFileAttributes attributes = Files.readAttributes(file, PosixFileAttributes.class);
            if (!attributes.isRegularFile() || attributes.size() > FILE_BYTES_MAX)
            {
                throw refusal("is not a regular file, or is too large: use a file written by 'belay link new'", null);
            }

            if (isWorldAccessible(attributes))
            {
                throw refusal("is accessible to all users of this machine: run 'chmod o= " + file + "'", null);
            }

            return PropertyFile.decode(Files.readAllBytes(file));
        }
        catch (final NoSuchFileException ex)
        {
            throw refusal("does not exist: copy it from another machine of the cluster. Only if no machine has one yet, create " +
                "it with " +
                "'belay link new > " + file + "'", ex);
        }
        catch (final AccessDeniedException ex)
        {
            throw refusal("cannot be read by user " + System.getProperty("user.name") + ": make that user its owner, or give " +
                "it that user's group and mode 640", ex);
        }
        catch (final IOException ex)
        {
            throw refusal("cannot be read: " + ex, ex);
        }
    }

    Keyring parse(final String text)
    {
        final Map<Integer, Integer> numberById = new LinkedHashMap<>();
        final List<Secret> secrets = new ArrayList<>();
        final List<String> lines = text.lines().map(SecretFile::content).toList();
        for (int number = 1; number <= lines.size(); number++)
        {
            final String line = lines.get(number - 1);
            if (!line.isEmpty())
            {
                final Secret secret = PLAIN.equalsIgnoreCase(line) ? null : secret(line, number);
                final Integer earlier = numberById.put(null == secret ? Secret.PLAIN : secret.id(), number);
                if (null != earlier)
                {
                    throw refusal("repeats line " + earlier + " in line " + number + (null == secret ||
                        lastWord(line).equals(lastWord(lines.get(earlier - 1))) ? ": remove one" :
                        " (the secrets differ, but their ids collide): " + REMEDY), null);
                }

                Optional.ofNullable(secret).ifPresent(secrets::add);
            }
        }

        return keyring(List.copyOf(numberById.keySet()), secrets);
    }

    private static String content(final String line)
    {
        return unquoted(InputText.stripped(COMMENT.matcher(InputText.stripped(line)).replaceFirst("")));
    }

    private static String lastWord(final String line)
    {
        final String[] words = BLANKS.split(line, -1);

        return unquoted(words[words.length - 1]);
    }

    private static String unquoted(final String text)
    {
        return QUOTED.matcher(text).replaceFirst("$2");
    }

    private Secret secret(final String line, final int number)
    {
        final String[] words = BLANKS.split(line, -1);
        if (1 == words.length)
        {
            return new Secret(secretBytes(line, number), config.cluster());
        }

        if (!MARKETS.equalsIgnoreCase(words[0]))
        {
            return secretWithRole(words, "", number);
        }

        if (!isMarketList(words[1]))
        {
            throw refusal("has an invalid list of markets in line " + number + ": " + MARKETS_RULE, null);
        }

        final Role role = words.length < 4 ? null : Role.of(words[2]);
        if (null == role || Role.NODE == role)
        {
            throw refusal("limits line " + number + " to markets, but the list is not followed by the role read or append and " +
                "a secret. Generate a line with 'belay link new --role ROLE --name NAME --markets LIST'", null);
        }

        return secretWithRole(Arrays.copyOfRange(words, 2, words.length), words[1], number);
    }

    private Secret secretWithRole(final String[] words, final String markets, final int number)
    {
        final Role role = Role.of(words[0]);
        if (null == role || words.length > 3)
        {
            // The message does not quote the first word, because it may be a secret.
            throw refusal((null == role && words[0].length() <= ROLE_LENGTH_MAX ? "has an unknown role" : "has white space") +
                " in line " + number + ", which is not of the form [ROLE [NAME]] SECRET: the roles " +
                "are node, append and read. Generate a line with 'belay link new --role ROLE --name NAME'", null);
        }

        final String name = 3 == words.length ? words[1] : "";
        if (!name.isEmpty() && !NAME.matcher(name).matches())
        {
            throw refusal("has an invalid name in line " + number + ": " + NAME_RULE + ", and precedes the secret", null);
        }

        return new Secret(secretBytes(unquoted(words[words.length - 1]), number), config.cluster(), role, name, markets);
    }

    private byte[] secretBytes(final String line, final int number)
    {
        if (!line.chars().allMatch((c) -> c > ' ' && c <= '~'))
        {
            throw refusal("has white space or non-ASCII characters in line " + number + ": " + REMEDY, null);
        }

        if (line.length() < SECRET_BYTES_MIN)
        {
            throw refusal("has a secret of less than " + SECRET_BYTES_MIN + " bytes in line " + number + ": " + REMEDY, null);
        }

        if (line.contains(PREFIX) && !GENERATED_SECRET.matcher(line).matches())
        {
            throw refusal("has a truncated or altered secret in line " + number + ": copy the line again, exactly as 'belay " +
                "link new' wrote it", null);
        }

        return line.getBytes(US_ASCII);
    }

    private Keyring keyring(final List<Integer> ids, final List<Secret> secrets)
    {
        if (ids.isEmpty())
        {
            throw refusal("is empty: write a secret with 'belay link new > " + file + "', or the line '" + PLAIN + "'", null);
        }

        if (ids.size() > LINES_MAX)
        {
            throw refusal("has more than " + LINES_MAX + " secrets: remove those that are no longer in use", null);
        }

        final boolean encryptsWithFirst = Secret.PLAIN != ids.get(0);
        if (!encryptsWithFirst && LinkConfig.Mode.SEALED == config.mode())
        {
            throw refusal("begins with '" + PLAIN + "', which disables encryption, although " + LinkConfig.ENCRYPTED_SETTING +
                " requires it: put a secret first, or omit that setting until all drivers have a secret", null);
        }

        if (encryptsWithFirst && secrets.get(0).isClient() &&
            secrets.stream().anyMatch((secret) -> secret.holder() != secrets.get(0).holder()))
        {
            throw refusal("begins with a client's secret and also has secrets of others: on a server put the node's secret " +
                "first; on a client keep only its own lines, all with the same role and name", null);
        }

        return new Keyring(secrets, encryptsWithFirst, ids.contains(Secret.PLAIN));
    }

    private DriverRefusedException refusal(final String reason, final Throwable cause)
    {
        return new DriverRefusedException(this + " " + reason, cause);
    }

    @Override
    public String toString()
    {
        return "the secret file " + file;
    }
}
