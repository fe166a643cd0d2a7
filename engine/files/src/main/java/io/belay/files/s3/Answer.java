package io.belay.files.s3;

import java.io.IOException;
import java.net.http.HttpHeaders;
import java.net.http.HttpResponse;

/**
 * What the server has said.
 *
 * @param xml  of the body, unless that is an object.
 * @param body still to be read and closed if it is an object, or else null.
 */
record Answer(int status, HttpHeaders headers, Xml xml, Body body)
{
    /** Many times a page of the longest keys. */
    private static final int XML_BYTES_MAX = 16 << 20;

    static Answer of(final Request request, final HttpResponse<Body> response) throws IOException
    {
        final int status = response.statusCode();
        if (request.headers().containsKey("range") && (200 == status || 206 == status))
        {
            return new Answer(status, response.headers(), Xml.parse(new byte[0]), response.body());
        }

        try (Body body = response.body())
        {
            return new Answer(status, response.headers(), Xml.parse(body.readNBytes(XML_BYTES_MAX)), null);
        }
    }

    /** A server that has begun to answer with 200 can tell of a failure only in the body. */
    boolean isSuccess()
    {
        return 2 == status / 100 && !xml.is("Error");
    }

    boolean isTaken()
    {
        return 412 == status || "PreconditionFailed".equals(code());
    }

    boolean isMissing()
    {
        return "NoSuchKey".equals(code());
    }

    boolean isBehindTheEnd()
    {
        return 416 == status;
    }

    /** Another write of the same key is under way. */
    boolean isConflict()
    {
        return "ConditionalRequestConflict".equals(code());
    }

    String code()
    {
        return xml.is("Error") ? xml.text("Code") : "";
    }

    String header(final String name)
    {
        return headers.firstValue(name).orElse("");
    }
}
