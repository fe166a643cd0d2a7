package io.belay.bench.run;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Gives an option a different default with {@code --quick}. The field must be an {@code int}, a {@code long}, a list of integers,
 * a {@code String} or a {@link Duration}.
 */
@Target(ElementType.FIELD)
@Retention(RetentionPolicy.RUNTIME)
public @interface QuickDefault
{
    /** Returns the value, as it would be written on the command line. */
    String value();
}
