package io.belay.files.s3;

/**
 * The keys of one moment.
 *
 * @param id     of the access key.
 * @param secret of the access key.
 * @param token  of a session, or empty.
 */
record Credentials(String id, String secret, String token)
{
    /** The HTTP client would quote a header that it cannot send. */
    boolean isPrintable()
    {
        return (id + secret + token).matches("[!-~]*");
    }

    /** Of a text that a server has sent. */
    String hideIn(final String text)
    {
        return (token.isEmpty() ? text : text.replace(token, "***")).replace(secret, "***").replace(id, "***");
    }

    @Override
    public String toString()
    {
        return "***";
    }
}
