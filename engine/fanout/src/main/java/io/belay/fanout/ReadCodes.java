package io.belay.fanout;

import io.belay.sbe.reader.ReadCode;

/** Converts between {@link ReaderException.Code} and the error codes on the wire. */
final class ReadCodes
{
    private ReadCodes()
    {
    }

    static ReadCode of(final ReaderException.Code code)
    {
        return switch (code)
        {
            case NO_NODE, INTERRUPTED -> ReadCode.NO_NODE;
            case UNKNOWN_MARKET -> ReadCode.UNKNOWN_MARKET;
            case RETIRED -> ReadCode.RETIRED;
            case ANOTHER_HISTORY -> ReadCode.ANOTHER_HISTORY;
            case REPLACED -> ReadCode.REPLACED;
            case REFUSED -> ReadCode.BAD_REQUEST;
            case DAMAGED, NO_POSITIONS, NO_JOURNAL -> ReadCode.DAMAGED;
        };
    }

    static ReaderException.Code of(final ReadCode code)
    {
        return switch (code)
        {
            case NO_NODE, CLOSING -> ReaderException.Code.NO_NODE;
            case UNKNOWN_MARKET -> ReaderException.Code.UNKNOWN_MARKET;
            case RETIRED -> ReaderException.Code.RETIRED;
            case ANOTHER_HISTORY -> ReaderException.Code.ANOTHER_HISTORY;
            case DAMAGED -> ReaderException.Code.DAMAGED;
            case REPLACED -> ReaderException.Code.REPLACED;
            case BAD_REQUEST, BUSY, NULL_VAL -> ReaderException.Code.REFUSED;
        };
    }
}
