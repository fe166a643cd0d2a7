package io.belay.files.s3;

/**
 * What tests make smaller.
 *
 * @param backOffMs before the first repetition; it doubles.
 * @param stallMs   without a byte in either direction, after which an attempt is given up.
 * @param partBytes above which an object is written in parts of this length.
 * @param pageKeys  in one page of a listing.
 */
record Limits(long backOffMs, long stallMs, long partBytes, int pageKeys)
{
    static final Limits USUAL = new Limits(250, 30_000, 64L << 20, 1000);
}
