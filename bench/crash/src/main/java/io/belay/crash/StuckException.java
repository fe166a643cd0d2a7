package io.belay.crash;

/**
 * Thrown when a pair does not recover. The violation has been recorded, and the pair cannot be used any further.
 */
final class StuckException extends Exception
{
    private static final long serialVersionUID = 1L;

    StuckException(final String message)
    {
        super(message);
    }
}
