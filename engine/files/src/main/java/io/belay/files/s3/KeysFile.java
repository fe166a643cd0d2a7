package io.belay.files.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Reads keys in the form of {@code ~/.aws/credentials}. A refusal never quotes a line. */
final class KeysFile
{
    private static final int LENGTH_MAX = 1 << 20;
    private static final String ID = "aws_access_key_id";
    private static final String SECRET = "aws_secret_access_key";

    private KeysFile()
    {
    }

    static Credentials read(final Path file)
    {
        final Map<String, Map<String, String>> sections = sections(file);
        if (sections.size() > 1 && !sections.containsKey("default"))
        {
            throw refusal(file, "has several sections, and none is [default]: keep one, or call one so");
        }

        final Map<String, String> values =
            sections.getOrDefault("default", sections.values().stream().findAny().orElse(Map.of()));
        final Credentials credentials = new Credentials(
            values.getOrDefault(ID, ""), values.getOrDefault(SECRET, ""), values.getOrDefault("aws_session_token", ""));
        if (credentials.id().isEmpty() || credentials.secret().isEmpty())
        {
            throw refusal(file, "lacks a key: add the line '" + (credentials.id().isEmpty() ? ID : SECRET) + " = ...'");
        }

        if (!credentials.isPrintable())
        {
            throw refusal(file, "has a key with a blank or a character that no key has: copy it again, with nothing behind it");
        }

        return credentials;
    }

    private static Map<String, Map<String, String>> sections(final Path file)
    {
        final Map<String, Map<String, String>> sections = new HashMap<>();
        final List<String> lines = text(file).replace("\uFEFF", "").lines().map(String::strip).toList();
        String section = "";
        for (int i = 0; i < lines.size(); i++)
        {
            final String line = lines.get(i);
            if (line.isEmpty() || line.startsWith("#") || line.startsWith(";"))
            {
                continue;
            }

            final int equals = line.indexOf('=');
            if (line.startsWith("[") && line.endsWith("]"))
            {
                section = line.substring(1, line.length() - 1).strip();
                sections.putIfAbsent(section, new HashMap<>());
            }
            else if (equals > 0)
            {
                sections.computeIfAbsent(section, (name) -> new HashMap<>())
                    .put(line.substring(0, equals).strip().toLowerCase(Locale.ROOT), line.substring(equals + 1).strip());
            }
            else
            {
                throw refusal(file, "cannot be understood in line " + (i + 1) + ": write lines like '" + ID + " = ...'");
            }
        }

        return sections;
    }

    private static String text(final Path file)
    {
        try
        {
            final PosixFileAttributes attributes = Files.readAttributes(file, PosixFileAttributes.class);
            if (!attributes.isRegularFile() || attributes.size() > LENGTH_MAX)
            {
                throw refusal(file, "is no ordinary file of some lines: name one with " + ID + " and " + SECRET);
            }

            if (attributes.permissions().contains(PosixFilePermission.OTHERS_READ) ||
                attributes.permissions().contains(PosixFilePermission.OTHERS_WRITE))
            {
                throw refusal(file, "is open to all users of this machine: run 'chmod o= " + file + "'");
            }

            return new String(Files.readAllBytes(file), UTF_8);
        }
        catch (final NoSuchFileException ex)
        {
            throw refusal(file, "is not there: write it, with the lines '" + ID + " = ...' and '" + SECRET + " = ...'");
        }
        catch (final AccessDeniedException ex)
        {
            throw refusal(file, "may not be read by this user: give it to the user that runs Belay");
        }
        catch (final IOException ex)
        {
            throw refusal(file, "cannot be read: " + ex.getMessage());
        }
    }

    private static IllegalArgumentException refusal(final Path file, final String words)
    {
        return new IllegalArgumentException(S3Config.KEYS_SETTING + ": " + file + ' ' + words);
    }
}
