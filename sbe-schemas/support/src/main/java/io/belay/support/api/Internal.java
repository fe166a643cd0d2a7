package io.belay.support.api;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a top-level type that is public only so that other packages of Belay can use it. Applications should not use it.
 * <p>
 * On a package, the mark applies to all types in that package and its subpackages, except those marked {@link PublicApi}.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.PACKAGE, ElementType.TYPE})
@PublicApi
public @interface Internal
{
}
