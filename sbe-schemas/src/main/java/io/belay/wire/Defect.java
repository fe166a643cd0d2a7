package io.belay.wire;

import io.belay.support.api.PublicApi;

/** The result of validating a message: the way in which it is malformed or corrupt, or {@link #NONE}. */
@PublicApi
public enum Defect
{
    /** The message is valid. */
    NONE,
    /** The message ends within its header or another fixed-length part of its template. */
    TRUNCATED,
    /** The schema id is not one of Belay's, or not the expected one. */
    WRONG_SCHEMA,
    /** The message has a newer schema version than this build supports. */
    NEWER_VERSION,
    /** The schema has no such template, or an entry was expected and the template is not an entry. */
    UNKNOWN_TEMPLATE,
    /** A declared length differs from the actual length. */
    WRONG_LENGTH,
    /** An enum field has a value that the schema does not define. */
    WRONG_VALUE,
    /** The checksum does not match. */
    WRONG_CRC
}
