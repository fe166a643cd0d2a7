package io.belay.simulator;

import java.io.Serial;

/**
 * Thrown when a {@link Property} is violated in a simulation run.
 */
final class Violation extends AssertionError
{
    @Serial
    private static final long serialVersionUID = 1L;

    final Property property;

    Violation(final Property property, final String details, final Throwable cause)
    {
        super(property + ": " + details, cause);
        this.property = property;
    }
}
