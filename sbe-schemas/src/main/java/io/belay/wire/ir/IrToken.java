package io.belay.wire.ir;

import org.agrona.DirectBuffer;

/**
 * One token of an intermediate representation. A token describes a value, or the beginning or end of a message, field or type.
 *
 * @param offset       byte offset of the value in its block or composite.
 * @param size         size of the value, block or composite in bytes.
 * @param id           field id, or the template id of a message.
 * @param sinceVersion schema version that introduced the element.
 * @param spanTokens   number of tokens that the element spans, including this token and its end token.
 * @param signal       kind of token.
 * @param type         primitive type of the value.
 * @param bigEndian    whether the value is big-endian.
 * @param presence     whether the value is required, optional or constant.
 * @param name         name of the field, message, composite or enum value.
 * @param isText       whether the value has a character encoding.
 * @param constant     the constant value, little-endian; empty if there is none.
 * @param maxValue     the declared maximum, little-endian; empty if the type's default applies.
 * @param nullValue    the declared null value, little-endian; empty if the type's default applies.
 */
public record IrToken(
    int offset,
    int size,
    int id,
    int sinceVersion,
    int spanTokens,
    Signal signal,
    IrType type,
    boolean bigEndian,
    Presence presence,
    String name,
    boolean isText,
    DirectBuffer constant,
    DirectBuffer maxValue,
    DirectBuffer nullValue)
{
    /** The kind of a token. The order matches the encoded values, which start at 1. */
    public enum Signal
    {
        BEGIN_MESSAGE,
        END_MESSAGE,
        BEGIN_COMPOSITE,
        END_COMPOSITE,
        BEGIN_FIELD,
        END_FIELD,
        BEGIN_GROUP,
        END_GROUP,
        BEGIN_ENUM,
        ENUM_VALUE,
        END_ENUM,
        BEGIN_SET,
        SET_CHOICE,
        END_SET,
        BEGIN_DATA,
        END_DATA,
        ENCODING
    }

    /** Whether a value is present in the message. The order matches the encoded values, which start at 0. */
    public enum Presence
    {
        REQUIRED,
        OPTIONAL,
        CONSTANT
    }
}
