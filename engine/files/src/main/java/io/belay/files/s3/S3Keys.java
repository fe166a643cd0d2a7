package io.belay.files.s3;

import java.nio.file.Path;
import java.util.Map;

/** The keys for S3, from a file or the environment. Stores of several threads may share them. No text of it shows a key. */
public final class S3Keys
{
    private final Path file;
    private volatile Credentials current;

    private S3Keys(final Path file, final Credentials credentials)
    {
        this.file = file;
        current = credentials;
    }

    static S3Keys fromFile(final Path file)
    {
        return new S3Keys(file, KeysFile.read(file));
    }

    static S3Keys fromEnvironment(final Map<String, String> environment)
    {
        final Credentials credentials = new Credentials(
            S3Config.first(environment.get("AWS_ACCESS_KEY_ID")),
            S3Config.first(environment.get("AWS_SECRET_ACCESS_KEY")),
            S3Config.first(environment.get("AWS_SESSION_TOKEN")));
        if (credentials.id().isEmpty() || credentials.secret().isEmpty())
        {
            throw new IllegalArgumentException("there are no keys for S3: name a file in " + S3Config.KEYS_SETTING +
                ", or set both AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY");
        }

        if (!credentials.isPrintable())
        {
            throw new IllegalArgumentException("AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY or AWS_SESSION_TOKEN has a blank or " +
                "a character that no key has: copy it again");
        }

        return new S3Keys(null, credentials);
    }

    Credentials current()
    {
        return current;
    }

    /**
     * @return whether there are now other keys than those that were refused.
     * @throws IllegalArgumentException when the file cannot be used; the keys stay as they were.
     */
    boolean renew(final Credentials refused)
    {
        if (null != file)
        {
            current = KeysFile.read(file);
        }

        return !current.equals(refused);
    }

    @Override
    public String toString()
    {
        return null == file ? "the keys in AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY" : "the keys in " + file;
    }
}
