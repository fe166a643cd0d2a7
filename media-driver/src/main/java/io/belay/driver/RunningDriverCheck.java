package io.belay.driver;

import java.nio.file.Files;
import java.nio.file.Path;

import io.belay.driver.seal.Secret;
import io.belay.transport.CncFile;

/**
 * Checks that a driver that is already running encrypts as a program requires. Without this check the program could unknowingly
 * send plaintext, or use a different secret.
 */
final class RunningDriverCheck
{
    private RunningDriverCheck()
    {
    }

    static void requireEncryption(final Path directory, final LinkConfig link)
    {
        if (null == link.secretFile() && LinkConfig.Mode.SEALED != link.mode())
        {
            return;
        }

        try (CncFile cnc = CncFile.open(directory))
        {
            if (null != cnc) // A missing driver is reported when the program connects.
            {
                requireEncryption(directory, link, (int)new LinkCounters(cnc.counters()).get(LinkCounters.Kind.SEALING_ID));
            }
        }
    }

    private static void requireEncryption(final Path directory, final LinkConfig link, final int encryptionSecretId)
    {
        final Path file = link.secretFile();
        // A program may use a driver even if it lacks permission to read the driver's secret file.
        final boolean isSecretUnavailable = null == file || (!Files.notExists(file) && !Files.isReadable(file));
        final boolean isPlainRefused = Secret.PLAIN == encryptionSecretId &&
            (isSecretUnavailable || LinkConfig.Mode.SEALED == link.mode());
        if (isPlainRefused || (!isSecretUnavailable && !new SecretFile(link).read().takes(encryptionSecretId)))
        {
            throw new DriverRefusedException("the media driver in " + directory + (Secret.PLAIN == encryptionSecretId ?
                " does not encrypt" :
                " encrypts with secret " + Secret.nameOf(encryptionSecretId) + ", which is not in " + file) +
                ", and this program would " +
                "send through it: give both the same " + LinkConfig.FILE_KEY + ", or name another driver");
        }
    }
}
