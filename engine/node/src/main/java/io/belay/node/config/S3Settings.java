package io.belay.node.config;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.belay.node.Settings;

/** Reads the {@code belay.files.s3.*} settings, without opening a file or loading the AWS SDK. */
public final class S3Settings
{
    private static final String PREFIX = "belay.files.s3.";
    private static final String ENCRYPTION = PREFIX + "encryption";
    private static final String KMS_KEY = PREFIX + "kms.key";
    private static final List<String> FILES = List.of(PREFIX + "keys.file", PREFIX + "ca.file");

    private enum Role
    {
        NONE, INSTANCE, CONTAINER
    }

    private enum Addressing
    {
        AUTO, PATH, VIRTUAL
    }

    private S3Settings()
    {
    }

    /** Marks the keys as known, and rejects invalid values. */
    static void check(final Settings settings)
    {
        FILES.forEach((key) -> settings.text(key, ""));
        texts(settings);
    }

    /** Returns the values by key, for {@code ColdTier.of}. */
    public static Map<String, String> read(final Settings settings)
    {
        final Map<String, String> values = texts(settings);
        FILES.stream().filter(settings::has).forEach((key) -> values.put(key, settings.path(key).toString()));

        return values;
    }

    private static Map<String, String> texts(final Settings settings)
    {
        final Map<String, String> values = new HashMap<>();
        List.of(PREFIX + "endpoint", PREFIX + "region", PREFIX + "profile", ENCRYPTION, KMS_KEY)
            .forEach((key) -> values.put(key, settings.text(key, "")));
        values.put(PREFIX + "role", settings.choice(PREFIX + "role", Role.class, Role.NONE).name());
        values.put(PREFIX + "addressing", settings.choice(PREFIX + "addressing", Addressing.class, Addressing.AUTO).name());

        final String encryption = values.get(ENCRYPTION);
        if (!encryption.matches("|AES256|aws:kms|aws:kms:dsse"))
        {
            throw settings.wrong(ENCRYPTION, encryption, "is not one of AES256, aws:kms, aws:kms:dsse");
        }

        if (!values.get(KMS_KEY).isEmpty() && !encryption.startsWith("aws:kms"))
        {
            throw settings.wrong(KMS_KEY, values.get(KMS_KEY), "needs " + ENCRYPTION + "=aws:kms");
        }

        return values;
    }
}
