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

import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;

/**
 * Reads access keys from a file in the format of {@code ~/.aws/credentials} or of shell variable assignments. Error messages
 * never quote a line of the file.
 */
final class KeysFile
{
    private static final int LENGTH_MAX = 1 << 20;
    private static final String ID = "aws_access_key_id";
    private static final String SECRET = "aws_secret_access_key";

    private KeysFile()
    {
    }

    /**
     * Reads the credentials in a file.
     *
     * @param profile the section to read if the file has sections. If empty, the only section is read, or else {@code [default]}.
     */
    static AwsCredentials read(final Path file, final String profile)
    {
        final Map<String, String> values = section(file, profile);
        for (final String name : List.of(ID, SECRET))
        {
            if (values.getOrDefault(name, "").isEmpty())
            {
                throw invalidFile(file, "lacks a key: add the line '" + name + " = ...'");
            }
        }

        return keys(values.get(ID), values.get(SECRET), values.getOrDefault("aws_session_token", ""),
            AwsEnvironment.KEYS_FILE + ": " + file);
    }

    /**
     * Creates credentials. Rejects characters that cannot be sent in a header, because the HTTP client's own error message would
     * quote the key.
     */
    static AwsCredentials keys(final String id, final String secret, final String token, final String origin)
    {
        AwsEnvironment.require((id + secret + token).matches("[!-~]*"),
            origin + " has a key with a space or another invalid character: copy it again, with nothing after it");

        return token.isEmpty() ? AwsBasicCredentials.create(id, secret) : AwsSessionCredentials.create(id, secret, token);
    }

    private static Map<String, String> section(final Path file, final String profile)
    {
        final Map<String, Map<String, String>> sections = sections(file);
        final boolean hasNames = sections.keySet().stream().anyMatch((name) -> !name.isEmpty());
        if (hasNames && !profile.isEmpty())
        {
            if (!sections.containsKey(profile))
            {
                throw invalidFile(file, "has no section [" + profile + "]: add it, or correct " + AwsEnvironment.PROFILE +
                    " or AWS_PROFILE");
            }

            return sections.get(profile);
        }

        if (sections.size() > 1 && !sections.containsKey("default"))
        {
            throw invalidFile(file, "has several sections, and none is [default]: name one in " + AwsEnvironment.PROFILE);
        }

        return sections.getOrDefault("default", sections.values().stream().findAny().orElse(Map.of()));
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
                section = line.substring(1, line.length() - 1).strip().replaceFirst("^profile\\s+", "");
                sections.putIfAbsent(section, new HashMap<>());
            }
            else if (equals > 0)
            {
                sections.computeIfAbsent(section, (name) -> new HashMap<>()).put(
                    line.substring(0, equals).replaceFirst("^export\\s+", "").strip().toLowerCase(Locale.ROOT),
                    line.substring(equals + 1).strip().replaceFirst("^([\"'])(.*)\\1$", "$2"));
            }
            else
            {
                throw invalidFile(file, "has a syntax error in line " + (i + 1) + ": write lines like '" + ID + " = ...'");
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
                throw invalidFile(file, "is not a regular file or is too large: specify a file that contains " + ID + " and " +
                    SECRET);
            }

            if (attributes.permissions().contains(PosixFilePermission.OTHERS_READ) ||
                attributes.permissions().contains(PosixFilePermission.OTHERS_WRITE))
            {
                throw invalidFile(file, "is accessible to all users of this machine: run 'chmod o= " + file + "'");
            }

            return new String(Files.readAllBytes(file), UTF_8);
        }
        catch (final NoSuchFileException ex)
        {
            throw invalidFile(file, "does not exist: create it with the lines '" + ID + " = ...' and '" + SECRET + " = ...'");
        }
        catch (final AccessDeniedException ex)
        {
            throw invalidFile(file, "is not readable by this user: make the user that runs Belay its owner");
        }
        catch (final IOException ex)
        {
            throw invalidFile(file, "cannot be read: " + ex.getMessage());
        }
    }

    private static IllegalArgumentException invalidFile(final Path file, final String problem)
    {
        return new IllegalArgumentException(AwsEnvironment.KEYS_FILE + ": " + file + ' ' + problem);
    }
}
