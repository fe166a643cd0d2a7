package io.belay.files.s3;

/**
 * Timeouts and sizes of the S3 client. Tests use smaller values.
 *
 * @param backOffMs the maximum pause before the first retry, which doubles with each retry.
 * @param stallMs   the time without a byte in either direction after which an attempt fails.
 * @param partBytes the part length of multipart uploads. Longer objects are uploaded in parts.
 * @param pageKeys  the maximum number of keys in one page of a listing.
 */
record Limits(long backOffMs, long stallMs, long partBytes, int pageKeys)
{
    static final Limits DEFAULT = new Limits(400, 30_000, 64L << 20, 1000);
}
