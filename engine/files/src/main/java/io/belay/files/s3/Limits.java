package io.belay.files.s3;

/**
 * Limits that tests reduce.
 *
 * @param backOffMs the longest pause before the first retry; it doubles with each retry.
 * @param stallMs   without a byte in either direction, after which an attempt fails.
 * @param partBytes above which an object is written in parts of this length.
 * @param pageKeys  in one page of a listing.
 */
record Limits(long backOffMs, long stallMs, long partBytes, int pageKeys)
{
    static final Limits USUAL = new Limits(400, 30_000, 64L << 20, 1000);
}
