package io.belay.redis.access;

import java.nio.file.Path;
import java.time.Instant;
import javax.net.ssl.SSLContext;

/** A server's TLS context, and the period in which its certificate is valid. */
public record ServerCertificate(Path file, SSLContext context, Instant notBefore, Instant notAfter)
{
    /** Returns why clients reject the certificate at a time, or null if it is valid then. */
    public String problem(final Instant now)
    {
        return now.isAfter(notAfter) ? "the certificate in " + file + " has expired at " + notAfter + ": renew it" :
            now.isBefore(notBefore) ? "the certificate in " + file + " is not valid before " + notBefore + ": check the clock" :
            null;
    }

    /**
     * Returns this certificate.
     *
     * @param previous the certificate in use, or null.
     * @throws IllegalArgumentException if only the previous one is valid.
     */
    public ServerCertificate replacing(final ServerCertificate previous, final Instant now)
    {
        if (null != problem(now) && null != previous && null == previous.problem(now))
        {
            throw new IllegalArgumentException(problem(now));
        }

        return this;
    }
}
